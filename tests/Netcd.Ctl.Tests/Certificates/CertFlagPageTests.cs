using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Certificates;
using Netcd.TestKit.Files;

namespace Netcd.Ctl.Tests.Certificates;

/// <summary>Checks the table of <c>cert init</c> in <c>docs/configuration.md</c>. <c>NETCD_REWRITE=1</c> regenerates it.</summary>
public sealed class CertFlagPageTests
{
    [Fact]
    public void The_page_has_the_flags_of_cert_init()
    {
        var flags = CertCommands.Group.Subcommands.Single(static command => command.Name == "init").Flags;

        var expected = FlagTables.Generate(("cert init", FlagTables.Format(flags.Select(Row))));

        Assert.Equal(expected, File.ReadAllText(FlagTables.PagePath));
    }

    private static (string, string, string) Row(CommandFlag flag)
    {
        var usage = flag.Usage.Replace("`", "", StringComparison.Ordinal);
        return ($"`--{flag.Name}`", flag.Default, FlagTables.ToMarkdown($"{char.ToUpperInvariant(usage[0])}{usage[1..]}."));
    }
}
