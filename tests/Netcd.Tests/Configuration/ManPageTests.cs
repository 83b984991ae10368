using System.Text;
using Netcd.Agent;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.Gateway;
using Netcd.TestKit.Files;

namespace Netcd.Tests.Configuration;

/// <summary>
/// The options in <c>packaging/netcd.1</c> are generated from the flag definitions. <c>NETCD_REWRITE=1</c> regenerates them; review the
/// diff before committing.
/// </summary>
public sealed class ManPageTests
{
    private const string Begin = ".SH OPTIONS\n";
    private const string End = ".SH ENVIRONMENT\n";

    [Fact]
    public void It_has_every_flag()
    {
        var path = Path.Combine(SourceTree.Root, "packaging", "netcd.1");
        var page = File.ReadAllText(path);
        var expected = page[..(page.IndexOf(Begin, StringComparison.Ordinal) + Begin.Length)] + Options()
            + page[page.IndexOf(End, StringComparison.Ordinal)..];
        if (Environment.GetEnvironmentVariable("NETCD_REWRITE") == "1")
        {
            File.WriteAllText(path, expected);
            return;
        }

        Assert.Equal(expected, page);
    }

    private static string Options()
    {
        var text = new StringBuilder();
        FlagSection[] commands =
        [
            new("Of netcd backup-agent, beside those for the backup and the log", [.. AgentFlags.Own, .. AgentFlags.OfEtcdctl]),
            new("Of netcd gateway start", GatewayFlags.All),
        ];
        foreach (var section in EtcdFlags.Sections.Concat(commands))
        {
            text.Append(".SS ").Append(section.Title).Append('\n');
            foreach (var flag in section.Flags)
            {
                text.Append(".TP\n.B ").Append(Escape(NameOf(flag))).Append('\n').Append(Escape(flag.Help)).Append('\n');
            }
        }

        return text.ToString();
    }

    private static string NameOf(Flag flag) =>
        flag.DefaultText.Length == 0 || (flag.IsBoolean && flag.DefaultText == "false") ? $"{flag}" : $"{flag}={flag.DefaultText}";

    private static string Escape(string text) => text.Replace("\\", "\\e").Replace("-", "\\-");
}
