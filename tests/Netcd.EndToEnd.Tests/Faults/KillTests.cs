using Netcd.TestKit;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>Sends SIGKILL at random times under 64 v2 writers and two v3 writers, with frequent snapshots and WAL segment cuts.</summary>
public sealed class KillTests(ITestOutputHelper output)
{
    private const int Writers = 64;
    private const int Seed = 20261121;
    private const string LastKey = "/kept/end";

    // A segment has 64 MB. At 50 KB per write, that gives a new segment every four kills and one or two snapshots between kills.
    private const int MaxWrites = 600;
    private const int ValueBytes = 50_000;

    // The history holds 1000 events. A reader that lags further would miss events even without a crash.
    private const int MaxEventLag = 500;

    // Two snapshots and five segments are retained, and a process may be killed before it purges.
    private const int MaxFiles = 8;

    private readonly V2CounterWriter[] _writers =
        [.. Enumerable.Range(0, Writers).Select(number => new V2CounterWriter(number, ValueBytes))];
    private readonly V3CounterWriter[] _v3Writers = [new(number: 1, valueBytes: 1000), new(number: 2, valueBytes: 1000)];

    [Fact]
    public async Task Nothing_acknowledged_is_lost_and_each_event_is_seen_once_and_in_order()
    {
        var kills = LongRun.Inputs(inFull: 20, inLongRun: 200);
        var random = new Random(Seed);
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data"), SnapshotCount = 200 };
        var reader = new EventReader(options.ClientPort);
        var reading = reader.ReadAsync(LastKey);
        for (var kill = 0; kill < kills; kill++)
        {
            using var server = await ServerProcess.StartAsync(TestServers.Netcd, options);
            await AssertKeptAsync(server, kill);
            using var stop = new CancellationTokenSource();
            var writing = Task.WhenAll(
            [
                .. _writers.Select(writer => writer.WriteAsync(options.ClientPort, MayWrite, stop.Token)),
                .. _v3Writers.Select(writer => writer.WriteAsync(options.ClientPort, MayWrite, stop.Token)),
            ]);
            var target = Acknowledged() + random.Next(20, MaxWrites);
            await Poll.UntilAsync(
                $"{target} writes are acknowledged (seed {Seed}, kill {kill})",
                () => Task.FromResult(Acknowledged() >= target || server.HasExited ? server : null),
                () => $"{Acknowledged()} are, up to index {LastIndex()}; the reader is at {reader.LastIndex}. {reading.Exception}\n"
                    + $"The writers: {writing.Status} {writing.Exception}\n{server.Log}");
            Assert.False(server.HasExited, server.Log);
            await server.KillAsync();
            await stop.CancelAsync();
            await writing;
        }

        using var last = await ServerProcess.StartAsync(TestServers.Netcd, options);
        await AssertKeptAsync(last, kills);
        await last.SendAsync(RawRequest.WithForm("PUT", "/v2/keys" + LastKey, "value=0x"));
        await reading;
        AssertEachEventOnceAndInOrder(reader);
        Assert.All(_v3Writers, static writer => Assert.NotEqual(0, writer.Acknowledged));
        output.WriteLine(
            $"{kills} kills, {Acknowledged()} + {_v3Writers.Sum(writer => writer.Acknowledged)} writes acknowledged, none "
                + $"lost, {reader.Seen.Count} events in order (seed {Seed}); "
            + AssertFewFiles(options.DataDir));

        bool MayWrite() => LastIndex() < reader.LastIndex + MaxEventLag;
    }

    private async Task AssertKeptAsync(ServerProcess server, int kill)
    {
        using var connection = await server.ConnectAsync();
        try
        {
            foreach (var writer in _writers)
            {
                await writer.AssertKeptAsync(connection);
            }

            foreach (var writer in _v3Writers)
            {
                await writer.AssertKeptAsync(connection);
            }

            var index = (await connection.ExchangeAsync(RawRequest.Get("/v2/keys/"))).EtcdIndex;
            Assert.True(index > LastIndex(), $"the index went back to {index} from {LastIndex()}");
        }
        catch (Xunit.Sdk.XunitException lost)
        {
            throw new InvalidOperationException($"seed {Seed}, after kill {kill}\n{server.Log}", lost);
        }
    }

    private void AssertEachEventOnceAndInOrder(EventReader reader)
    {
        var indexes = reader.Seen.Select(seen => seen.Index).ToArray();
        Assert.Equal(indexes.Distinct().Order(), indexes);
        var seen = reader.Seen.ToHashSet();
        Assert.All(_writers.SelectMany(writer => writer.Acknowledged), write => Assert.Contains(write, seen));
    }

    /// <summary>Checks that a crash loop does not fill the disk.</summary>
    private static string AssertFewFiles(string dataDirectory)
    {
        var files = new DirectoryInfo(Path.Combine(dataDirectory, "member")).GetFiles("*", SearchOption.AllDirectories);
        Assert.InRange(files.Count(file => file.Extension == ".snap"), 1, MaxFiles);
        Assert.InRange(files.Count(file => file.Extension == ".wal"), 1, MaxFiles);
        Assert.InRange(files.Count(file => file.Extension == ".broken"), 0, MaxFiles);
        return $"{files.Length} files of {files.Sum(file => file.Length) / 1_000_000} MB, "
            + $"{files.Count(file => file.Extension == ".broken")} of them copies of torn segments";
    }

    private int Acknowledged() => _writers.Sum(writer => writer.Acknowledged.Count);

    private ulong LastIndex() => _writers.Max(writer => writer.Last?.Index ?? 0);
}
