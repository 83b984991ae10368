using Netcd.Ctl.CommandLine;
using Netcd.Ctl.V3;

namespace Netcd.Ctl.Tests.CommandLine;

/// <summary>The declarations of all commands under the name netcdctl, by their words.</summary>
internal static class Declared
{
    public static Command V2Table { get; } = Program.V2Table("netcdctl", EtcdApi.V3);

    public static Command V3Table { get; } = V3Commands.Etcdctl("netcdctl", static () => new Command("netcdctl", ""));

    /// <summary>netcdctl's own commands.</summary>
    public static IReadOnlyDictionary<string, Command> Own { get; } =
        LeavesOf(V2Table with { Subcommands = [.. V2Table.Subcommands.Where(static command => !command.IsEtcdctlCommand)] }).ToDictionary();

    public static IEnumerable<(string Path, Command Command)> LeavesOf(Command table) => table.Subcommands.SelectMany(
        static command => command.Subcommands is []
            ? [(command.Name, command)]
            : command.Subcommands.Select(inner => ($"{command.Name} {inner.Name}", inner)));
}
