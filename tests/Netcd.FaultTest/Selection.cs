namespace Netcd.FaultTest;

/// <summary>The cells that the command line picks. A dimension of which it names no value has all of them.</summary>
internal sealed class Selection(IReadOnlyList<string> words)
{
    private static readonly string[][] Dimensions =
    [
        Enum.GetNames<FailingRole>(), Enum.GetNames<Fault>(), Enum.GetNames<Library>(), Enum.GetNames<Addresses>(), Enum.GetNames<Start>(),
        Enum.GetNames<Work>(),
    ];

    public static string Usage => $"Name any of these, or nothing for all:\n{string.Join('\n', Dimensions.Select(ListOf))}";

    public IEnumerable<string> UnknownWords => words.Except(Dimensions.SelectMany(static names => names), StringComparer.OrdinalIgnoreCase);

    public IEnumerable<(FailingRole Role, Fault Fault)> Faults =>
        from fault in Pick<Fault>() from role in Pick<FailingRole>() select (role, fault);

    /// <summary>Only netcd's packages have a source of settings.</summary>
    public IReadOnlyList<Cell> Cells =>
    [
        .. from library in Pick<Library>()
           from addresses in Pick<Addresses>()
           from start in Pick<Start>()
           from work in Pick<Work>()
           where work != Work.Settings || library == Library.Netcd
           select new Cell(library, addresses, start, work),
    ];

    private static string ListOf(string[] names) => $"  {string.Join(' ', names)}";

    private T[] Pick<T>()
        where T : struct, Enum
    {
        T[] named = [.. Enum.GetValues<T>().Where(value => words.Contains($"{value}", StringComparer.OrdinalIgnoreCase))];
        return named.Length > 0 ? named : Enum.GetValues<T>();
    }
}
