using Netcd.Ctl.CommandLine;
using Netcd.TestKit.Files;

namespace Netcd.Ctl.Tests.Terminals;

public sealed class CtlManPageTests
{
    [Fact]
    public async Task The_man_page_lists_every_command()
    {
        var page = (await File.ReadAllTextAsync(Path.Combine(SourceTree.Root, "packaging", "netcdctl.1"))).Replace("\\-", "-");

        var commands = CommandMap.Groups.SelectMany(group => group.Rows).Select(row => row.Name).ToArray();
        Assert.Contains("make-mirror", commands);
        Assert.All(commands, command => Assert.Contains(command, page, StringComparison.Ordinal));
    }
}
