namespace Netcd.Ctl.Tests.Terminals;

public sealed class CtlManPageTests
{
    [Fact]
    public async Task The_man_page_lists_every_command()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (!File.Exists(Path.Combine(folder.FullName, "netcd.slnx")))
        {
            folder = folder.Parent!;
        }

        var page = (await File.ReadAllTextAsync(Path.Combine(folder.FullName, "packaging", "netcdctl.1"))).Replace("\\-", "-");
        var help = (await Netcdctl.RunAsync("netcdctl", ["help"], input: "")).Output;

        var commands = help[help.IndexOf("COMMANDS:", StringComparison.Ordinal)..help.IndexOf("GLOBAL OPTIONS:", StringComparison.Ordinal)]
            .Split('\n').Skip(1).Select(line => line.Trim().Split([' ', '\t', ','])[0]).Where(name => name.Length > 0 && name != "help");
        Assert.Contains("make-mirror", commands);
        Assert.All(commands, command => Assert.Contains(command, page, StringComparison.Ordinal));
    }
}
