using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Scale;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.Faults;

/// <summary>Measures how long a member of three takes to repair itself, and what a writer at another member sees meanwhile.</summary>
internal sealed class RepairWorkload(LoadTestOptions options) : BenchWorkload("repair")
{
    private const int ValueBytes = 1_000_000;
    private const string Mark = "<value 0>";

    public override Measurement Measure(BenchTarget target)
    {
        using var cluster = target.V3.StartCluster(static shape => shape with
        {
            ExtraFlags = ["--quota-backend-bytes=-1", "--max-wals=1"],
            Configure = static member => member.Name == "n3" ? member with { Extra = [.. member.Extra, "--avoid-leadership"] } : member,
        });
        var (other, victim) = (cluster.Members[0], cluster.Members[^1]);
        var files = $"{victim.Folder}/data/member";
        using var client = new StoreClient(other.Endpoint);
        client.Call("KV/Put", [.. ProtoField.Bytes(1, StoreClient.Key("marked", 0)), .. ProtoField.Text(2, Mark.PadRight(ValueBytes))]);
        client.Fill("large", options.Megabytes, ValueBytes);
        WaitUntilItServes();
        (string Name, Action Cause) lose = ("db is lost", () => RestartAfter(() => File.Delete(victim.BackendPath)));
        File.WriteAllText($"{victim.Folder}/login", "root:root");
        string[] login = options.HasUsers ? [$"--rejoin-login-file={victim.Folder}/login"] : [];
        string[] rejoinFlags = [$"--rejoin={other.Member.Options.ClientUrl}", .. login];
        (string Name, Action Cause) rejoin = ("joins anew", () => RestartAfter(() => Directory.Delete(files, true), rejoinFlags));
        (string Name, Action Cause)[] damages =
        [
            ("a restart", () => RestartAfter(static () => { })),
            ("a value while running", () => Flip(victim.BackendPath, Mark)),
            ("a value at a start", () => RestartAfter(() => Flip(victim.BackendPath, Mark))),
            lose,
            ("the end of the WAL", () => RestartAfter(() => Flip(Directory.GetFiles($"{files}/wal", "*.wal").Max()!, "small/"))),
            rejoin,
        ];
        var pairs = from pair in Enumerable.Range(start: 1, options.Pairs)
                    from damage in new[] { rejoin, lose }
                    select (Name: $"{damage.Name} {pair}", damage.Cause);
        return new Measurement([.. (options.Pairs > 0 ? pairs : damages).SelectMany(Time)], ErrorCount: 0);

        Metric[] Time((string Name, Action Cause) damage)
        {
            var repair = Repeater.OnOwnThread(() =>
            {
                damage.Cause();
                return LargeStore.Seconds(WaitUntilItServes);
            });
            var writer = new ProbeClient(other.Endpoint, TimeSpan.FromSeconds(10), V3CallTemplates.Put("small", valueBytes: 7));
            var puts = writer.Run(_ => !repair.IsCompleted, static () => TimeSpan.FromMilliseconds(5));
            return
            [
                new($"{damage.Name}, s until it serves", repair.Result, Better.Lower),
                .. puts.Summarize($"{damage.Name}, puts"),
                new($"{damage.Name}, failed puts", writer.FailureCount, Better.Lower),
            ];
        }

        void WaitUntilItServes() => victim.WaitFor(V3CallTemplates.Get("marked", isSerializable: false), key: 0, ValueBytes);

        void RestartAfter(Action damage, params string[] flags)
        {
            victim.Stop();
            damage();
            victim.Restart(flags);
        }
    }

    /// <summary>Flips a bit wherever a file has a text.</summary>
    private static void Flip(string path, string text)
    {
        foreach (var line in BenchBinaries.Shell($"LC_ALL=C grep -aobF '{text}' '{path}'").Split('\n')[..^1])
        {
            using var file = PageCache.Open(path, FileAccess.Write);
            RandomAccess.Write(file, [(byte)(text[0] ^ 1)], Convert.ToInt64(line.Split(':')[0], fromBase: 10));
        }
    }
}
