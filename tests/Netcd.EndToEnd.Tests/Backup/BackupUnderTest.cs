using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Backup;

/// <summary>A continuous backup, and the members and commands that use it. Each of them has a limited heap.</summary>
/// <param name="flags">Where it is, and its key.</param>
internal sealed class BackupUnderTest(params string[] flags)
{
    public const int HeapMiB = 512;

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(30);

    private readonly Dictionary<string, string> _variables = new(SeaweedFs.VariablesFor(SeaweedFs.Url))
    {
        ["DOTNET_GCHeapHardLimit"] = $"{HeapMiB << 20:X}",
    };

    public string[] Flags => flags;

    public static int Setting(string variable, int otherwise) =>
        Environment.GetEnvironmentVariable(variable) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : otherwise;

    /// <exception cref="IOException">The member is down, or refuses the call.</exception>
    public static async Task<JsonNode> CallAsync(ProcessMember member, string method, string json) =>
        await member.TryCallAsync(method, json) ?? throw new IOException($"{method} fails at {member.Name}.");

    public static long Number(JsonNode? number) => long.Parse($"{number}", CultureInfo.InvariantCulture);

    public static async Task<long> RevisionAsync(ProcessMember member) =>
        Number((await CallAsync(member, "kv/range", """{"key":"AA=="}"""))["header"]?["revision"]);

    public static async Task<JsonNode?> V3KeysAsync(ProcessMember member) =>
        (await CallAsync(member, "kv/range", $"{{{V3GatewayClient.AllKeys}}}"))["kvs"];

    /// <summary>The options of a cluster that writes this backup.</summary>
    public ProcessClusterOptions Options(int members) => ProcessClusterOptions.Of(TestServers.Netcd, members) with
    {
        ExtraFlags = ["--quota-backend-bytes=-1", .. flags],
        Configure = options => options with { Environment = _variables },
    };

    public Task WaitUntilCurrentAsync(ProcessMember member) => Retry.UntilAsync(
        "the backup has the last write",
        async () =>
        {
            var spans = await ChildProcess.RunAsync(TestServers.Netcdctl, ["-o", "json", "archive", "list", .. flags], _variables);
            var revision = await RevisionAsync(member);
            return spans.Output.Split('\n')[..^1].Any(span => Number(JsonNode.Parse(span)!["to"]?["revision"]) >= revision);
        },
        Deadline);

    /// <summary>Runs a command that must succeed, and may take long.</summary>
    public async Task<string> NetcdctlAsync(params string[] arguments)
    {
        using var command = ChildProcess.Start(TestServers.Netcdctl, arguments, _variables);
        await Poll.UntilAsync("netcdctl exits", () => Task.FromResult(command.HasExited ? command : null), () => command.Errors, Deadline);
        Assert.True(await command.WaitForExitAsync() == 0, $"netcdctl {string.Join(' ', arguments)}: {command.Errors}");
        return command.Output;
    }

    /// <summary>Restores one member, starts it, and lets the test inspect it. Returns how long the restore has taken.</summary>
    public async Task<TimeSpan> RestoreAsync(string[] source, Func<ProcessMember, Task> inspect)
    {
        using var copy = ProcessCluster.Create(Options(members: 1) with { ExtraFlags = ["--quota-backend-bytes=-1"] });
        var (member, began) = (copy.Members[0], TimeProvider.System.GetTimestamp());
        await NetcdctlAsync(["restore", .. source, "--output-dir", copy.Folder, "--initial-cluster", member.Options.InitialCluster!]);
        var duration = TimeProvider.System.GetElapsedTime(began);
        member.Launch();
        await member.WaitUntilHealthyAsync(Deadline);
        await inspect(member);
        return duration;
    }
}
