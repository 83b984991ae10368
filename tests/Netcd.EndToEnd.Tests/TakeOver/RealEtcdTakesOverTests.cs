using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.TakeOver;

/// <summary>A real etcd 3.4.23 starts on netcd's data directory, and then netcd starts on it again.</summary>
public sealed class RealEtcdTakesOverTests
{
    private const int FewEntries = 20;

    public static TheoryData<bool, bool> Cases => new()
    {
        { false, false },
        { false, true },
        { true, false },
        { true, true },
    };

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Keys_indexes_and_members_stay_the_same(bool withSnapshots, bool killed)
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions
        {
            DataDir = directory.Child("data"),
            SnapshotCount = withSnapshots ? FewEntries : null,
        };

        var (first, firstHistory) = await RunAsync(TestServers.Netcd, options, "/first", killed);
        Assert.Equal(withSnapshots, Directory.GetFiles(Path.Combine(options.DataDir, "member", "snap"), "*.snap").Length > 0);

        var (second, secondHistory) = await RunAsync(TestServers.Etcd, options, "/second", killed, first, firstHistory);
        await RunAsync(TestServers.Netcd, options, "/third", killed, second, secondHistory);
    }

    private static Task<(VisibleState State, IReadOnlyList<string> History)> RunAsync(
        ServerProgram program, ServerOptions options, string directory, bool killed) =>
        RunAsync(program, options, directory, killed, before: null, historyBefore: []);

    // Starts a server, compares its state with the previous server's, writes, and stops it.
    private static async Task<(VisibleState State, IReadOnlyList<string> History)> RunAsync(
        ServerProgram program,
        ServerOptions options,
        string directory,
        bool killed,
        VisibleState? before,
        IReadOnlyList<string> historyBefore)
    {
        using var server = await ServerProcess.StartAsync(program, options);
        if (before is not null)
        {
            // One more index: each start publishes the member's name and URLs.
            Assert.Equal(before with { Index = before.Index + 1 }, await VisibleState.ReadAsync(server));
            Assert.Equal(historyBefore, await VisibleState.HistoryAsync(server, Indexes(before)));
        }

        await TakeOverWorkload.WriteAsync(server, directory);
        var state = await VisibleState.ReadAsync(server);
        var history = await VisibleState.HistoryAsync(server, Indexes(state));
        if (killed)
        {
            await server.KillAsync();
        }
        else
        {
            Assert.Equal(143, await server.StopAsync()); // A shell's status after SIGTERM.
        }

        return (state, history);
    }

    // Returns some past indexes that have a client event at or after them.
    private static IEnumerable<ulong> Indexes(VisibleState state) =>
        Enumerable.Range(1, 12).Select(step => state.Index * (ulong)step / 13);
}
