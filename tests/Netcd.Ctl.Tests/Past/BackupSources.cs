using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.Client.Keys;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.Past;

/// <summary>A backup of each kind, made once by three members. In each, /app/color has been blue, and then red.</summary>
public sealed class BackupSources : IAsyncLifetime
{
    private readonly TemporaryDirectory _folder = new();

    /// <summary>Writes the backup "current".</summary>
    internal TestMember Writer { get; private set; } = null!;

    /// <summary>Was restored from that, and writes a second timeline into its copy "restored".</summary>
    internal TestMember Restored { get; private set; } = null!;

    /// <summary>Writes the backup "v2". It has had only v2 keys, and has none now.</summary>
    internal TestMember Emptied { get; private set; } = null!;

    /// <summary>The ID of the writer's timeline.</summary>
    public string Timeline { get; private set; } = "";

    /// <summary>The times of the writer's changes, and one that the backup "gap" lacks.</summary>
    public (string Blue, string Last, string InGap) Times { get; private set; }

    public string BlueInV2 { get; private set; } = "";

    public string PathOf(string name) => _folder.Child(name);

    public async ValueTask InitializeAsync() => await Task.WhenAll(MakeV3Async(), MakeV2Async());

    public ValueTask DisposeAsync()
    {
        Writer?.Dispose();
        Restored?.Dispose();
        Emptied?.Dispose();
        _folder.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Copies the objects of a backup into another. Its writer may delete one meanwhile, such as a heartbeat.</summary>
    public void Copy(string from, string to)
    {
        foreach (var name in ListObjects(from))
        {
            var target = Path.Combine(PathOf(to), name);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            try
            {
                File.Copy(Path.Combine(PathOf(from), name), target, overwrite: true);
            }
            catch (FileNotFoundException)
            {
                // No reader needs it.
            }
        }
    }

    private async Task MakeV3Async()
    {
        var options = new ServerOptions { DataDir = PathOf("writer") };
        using (var first = await StartAsync(options, "stopped"))
        {
            await first.PutAsync("/app/color", "old");
            await WaitForAsync("stopped", "(revision 2,");
        }

        Writer = await StartAsync(options, "current");
        await Writer.PutAsync("/app/color", "blue");
        await WaitForAsync("current", "(revision 3,");
        var beforeRed = ListObjects("current");
        await Writer.PutAsync("/app/color", "red");
        await WaitForAsync("current", "(revision 4,");
        var ofRed = ListObjects("current").Except(beforeRed)
            .Where(static name => name.StartsWith("log", StringComparison.Ordinal)).ToList();
        await Writer.PutAsync("/app/last", "1");
        Timeline = (await WaitForAsync("current", "(revision 5,")).Output.Split(' ')[1];

        Array.ForEach(["gap", "lost", "restored"], name => Copy("current", name));
        Copy("stopped", "gap");
        ofRed.ForEach(name => File.Delete(Path.Combine(PathOf("lost"), name)));
        var end = JsonNode.Parse((await RunAsync("stopped", "archive", "list", "-w", "json")).Output)!["to"]!["time"]!.GetValue<string>();
        var inGap = DateTimeOffset.Parse(end, CultureInfo.InvariantCulture).AddMilliseconds(1).ToString("O", CultureInfo.InvariantCulture);
        var times = await ListTimesAsync("current");
        Times = (times[0], times[^1], inGap);

        await RunAsync("restored", "restore", "--output-dir", PathOf("new"));
        Restored = await StartAsync(new ServerOptions { DataDir = PathOf("new/default") }, "restored");
        await WaitForAsync("restored", "(revision 1000000005,");
    }

    private async Task MakeV2Async()
    {
        Emptied = await StartAsync(new ServerOptions { DataDir = PathOf("emptied") }, "v2");
        await WaitForAsync("v2", $"v2 index {(await Emptied.V2.Keys.SetAsync("/app/color", "blue")).Node.ModifiedIndex})");
        await Emptied.V2.Keys.SetAsync("/app/color", "red");
        var deleted = await Emptied.V2.Keys.DeleteAsync("/app", new DeleteOptions { Recursive = true });
        await WaitForAsync("v2", $"v2 index {deleted.Node.ModifiedIndex})");
        BlueInV2 = (await ListTimesAsync("v2"))[0];
    }

    private async Task<TestMember> StartAsync(ServerOptions options, string backup)
    {
        var program = ServerProgram.Netcd(typeof(BackupSources).Assembly);
        string[] flags = ["--backup-url", PathOf(backup), "--enable-console=true"];
        var member = new TestMember(await ServerProcess.StartAsync(program, options with { Extra = flags }));
        await WaitForAsync(backup, "1 base");
        return member;
    }

    private List<string> ListObjects(string backup) => Directory.GetFiles(PathOf(backup), "*", SearchOption.AllDirectories)
        .Select(path => Path.GetRelativePath(PathOf(backup), path)).ToList();

    private async Task<string[]> ListTimesAsync(string backup) =>
        [.. (await RunAsync(backup, "archive", "changes", "/app")).Output.TrimEnd().Split('\n').Select(static line => line.Split(' ')[0])];

    private Task<CtlResult> RunAsync(string backup, params string[] arguments) =>
        Netcdctl.RunAsync("netcdctl", [.. arguments, "--backup-url", PathOf(backup)], input: "");

    private Task<CtlResult> WaitForAsync(string backup, string listed)
    {
        CtlResult? last = null;
        return Poll.UntilAsync(
            $"the backup {backup} has {listed}",
            async () => (last = await RunAsync(backup, "archive", "list")).Output.Contains(listed, StringComparison.Ordinal) ? last : null,
            () => $"{last}");
    }
}
