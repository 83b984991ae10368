using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Past;
using Netcd.TestKit.Files;

namespace Netcd.Ctl.Tests.CommandLine;

/// <summary>Checks the manual's reference and the man page against the declarations. <c>NETCD_REWRITE=1</c> regenerates them.</summary>
public sealed class CommandPageTests
{
    private static readonly (string Name, IReadOnlyList<CommandFlag> Flags)[] Shared =
    [
        ("BACKUP", ArchiveFlags.Source), ("TIME", ArchiveFlags.PointInTime), ("SNAPSHOT", PastFlags.OfSnapshot),
        ("OBJECTS", [.. PastFlags.Objects, .. PastFlags.Secrets]),
    ];

    /// <summary>In the order of the help. The v2 command <c>endpoint health</c> only stands in for that of v3.</summary>
    private static IEnumerable<(string Path, Command Command)> Own =>
        from row in CommandMap.Groups.SelectMany(static task => task.Rows)
        from own in Declared.Own
        where own.Key.Split(' ')[0] == row.Name && row.Name != "endpoint"
        select (own.Key, own.Value);

    [Fact]
    public void The_reference_has_every_command_of_our_own()
    {
        var text = new StringBuilder("| Command | Flags |\n| --- | --- |\n");
        foreach (var (path, command) in Own)
        {
            var sets = Array.FindAll(Shared, set => set.Flags.All(flag => command.Flags.Any(own => own.Name == flag.Name)));
            var rest = command.Flags.ExceptBy(sets.SelectMany(static set => set.Flags).Select(NameOf), NameOf).Select(Quote);
            text.Append($"| `{$"{path} {command.Arguments}".Trim().Replace("|", "\\|")}` | ")
                .AppendJoin(' ', sets.Select(static set => set.Name).Concat(rest)).Append(" |\n");
        }

        text.Append('\n').AppendJoin("", Shared.Select(static set => $"- {set.Name}: {string.Join(' ', set.Flags.Select(Quote))}\n"));
        Check(Path.Combine("docs", "commands.md"), "<!-- commands -->\n", "<!-- /commands -->\n", text);

        static string NameOf(CommandFlag flag) => flag.Name;

        static string Quote(CommandFlag flag) => $"`{CommandFlag.WithDashes(flag.Name)}`";
    }

    [Fact]
    public void The_man_page_has_every_command_and_the_flags_of_our_own()
    {
        var text = new StringBuilder();
        foreach (var (task, rows) in CommandMap.Groups)
        {
            text.Append($".SS {task}\n");
            foreach (var row in rows)
            {
                var own = Own.Where(leaf => leaf.Path.Split(' ')[0] == row.Name).ToArray();
                foreach (var (path, command) in own is [] ? [(row.Name, new(row.Name, row.Summary!.Replace(" *", "")))] : own)
                {
                    text.Append(Entry($"{path} {command.Arguments}".Trim(), command.Usage));
                    text.Append(command.Flags is [] ? "" : $".RS\n{Entries(command.Flags)}.RE\n");
                }
            }
        }

        text.Append(".SH GLOBAL OPTIONS\n").Append(Entries(CommandMap.Options));
        Check(Path.Combine("packaging", "netcdctl.1"), ".SH COMMANDS\n", ".SH ENVIRONMENT\n", text);

        static string Entries(IEnumerable<CommandFlag> flags) => string.Concat(
            from flag in flags.Select(HelpPages.Explained)
            let names = string.Join(", ", flag.AllNames.Select(CommandFlag.WithDashes))
            select Entry(flag.Default == "" ? names : $"{names}={flag.Default}", flag.Usage.Replace("`", "")));

        static string Entry(string name, string meaning) => $".TP\n.B {name}\n{meaning}\n".Replace("\\", "\\e").Replace("-", "\\-");
    }

    private static void Check(string file, string begin, string end, StringBuilder generated)
    {
        var path = Path.Combine(SourceTree.Root, file);
        var page = File.ReadAllText(path);
        var expected = page[..(page.IndexOf(begin, StringComparison.Ordinal) + begin.Length)] + generated
            + page[page.IndexOf(end, StringComparison.Ordinal)..];
        if (Environment.GetEnvironmentVariable("NETCD_REWRITE") == "1")
        {
            File.WriteAllText(path, expected);
        }

        Assert.Equal(expected, File.ReadAllText(path));
    }
}
