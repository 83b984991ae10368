using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>The <c>bench</c> command, which measures a cluster's throughput and latency.</summary>
internal static class BenchCommand
{
    private const string Parent = "/netcdctl-bench";

    private static readonly (string Name, double Share)[] Percentiles =
        [("median", 0.5), ("90%", 0.9), ("99%", 0.99), ("99.9%", 0.999), ("slowest", 1)];

    public static Command Command { get; } = new("bench", "benchmark writes and reads under a temporary key")
    {
        Arguments = " ",
        IsEtcdctlCommand = false,
        Flags =
        [
            ApiChoice.Flag,
            new(FlagKind.Number, "clients", "number of concurrent clients", "16"),
            new(FlagKind.Number, "seconds", "seconds to write, and then to read", "5") { Unit = TimeSpan.FromSeconds(1) },
            new(FlagKind.Number, "size", "how many bytes a value has", "100"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        using var interrupted = new CtrlCHandler(); // Handle Ctrl-C, so that the keys are still removed.
        var value = new string('x', (int)Math.Clamp(call.Flags.Number("size"), 0, 1_000_000));
        var folder = $"{Parent}/{Guid.NewGuid():n}"; // Unique, so that concurrent runs do not remove each other's keys.
        var stop = interrupted.Token;
        var isV3 = await ApiChoice.ChooseAsync(call) == EtcdApi.V3;
        await (isV3 ? RunV3Async(call, folder, value, stop) : RunV2Async(call, folder, value, stop));
        return ExitCode.Success;
    }

    private static async Task RunV2Async(Invocation call, string folder, string value, CancellationToken interrupted)
    {
        using var cluster = await V2Session.OpenAsync(call);
        var keys = cluster.Client.Keys;
        call.Console.Errors.WriteLine("Note: This measures v2. For v3, use --api 3.");
        try
        {
            await MeasureAllAsync(
                call, folder, interrupted,
                ("writes", key => keys.SetAsync(key, value)),
                ("reads", key => keys.GetAsync(key)),
                ("quorum reads", key => keys.GetAsync(key, new ReadOptions { Quorum = true })));
        }
        catch (NetcdException problem)
        {
            throw FailureMessages.ErrorOf(call, problem);
        }
        finally
        {
            await RemoveAsync(keys, folder);
        }
    }

    private static async Task RunV3Async(Invocation call, string folder, string value, CancellationToken interrupted)
    {
        using var client = V3Clients.Open(call);
        var (keys, bytes, own) = (client.Keys, ByteString.CopyFromUtf8(value), V3KeyRange.Prefix($"{folder}/"));
        call.Console.Errors.WriteLine("Note: This measures v3. Its writes count toward the quota until a compaction. For v2, use --api 2.");
        try
        {
            await MeasureAllAsync(
                call, folder, interrupted,
                ("writes", key => keys.PutAsync(new() { Key = ByteString.CopyFromUtf8(key), Value = bytes })),
                ("reads", key => keys.RangeAsync(new() { Key = ByteString.CopyFromUtf8(key), Serializable = true })),
                ("quorum reads", key => keys.RangeAsync(new() { Key = ByteString.CopyFromUtf8(key) })));
        }
        finally
        {
            await keys.DeleteAsync(new() { Key = own.Key, RangeEnd = own.End }, CancellationToken.None);
        }
    }

    private static async Task MeasureAllAsync(
        Invocation call, string folder, CancellationToken interrupted, params (string Name, Func<string, Task> Request)[] kinds)
    {
        foreach (var (name, request) in kinds.TakeWhile(_ => !interrupted.IsCancellationRequested))
        {
            Print(call, name, await MeasureAsync(call, folder, request, interrupted));
            await call.Console.Output.FlushAsync(CancellationToken.None);
        }
    }

    private static async Task<BenchSamples> MeasureAsync(
        Invocation call, string folder, Func<string, Task> request, CancellationToken interrupted)
    {
        var duration = TimeSpan.FromSeconds(Math.Clamp(call.Flags.Number("seconds"), 1, 3600));
        var clients = (int)Math.Clamp(call.Flags.Number("clients"), 1, 10_000);
        var times = new ConcurrentBag<List<double>>();
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(0, clients).Select(async client =>
        {
            var own = new List<double>();
            do
            {
                var begin = clock.Elapsed;
                await request($"{folder}/{client}");
                own.Add((clock.Elapsed - begin).TotalMilliseconds);
            }
            while (clock.Elapsed < duration && !interrupted.IsCancellationRequested);

            times.Add(own);
        }));
        return new BenchSamples([.. times.SelectMany(own => own).Order()], clock.Elapsed);
    }

    private static void Print(Invocation call, string name, BenchSamples measured)
    {
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json =>
            {
                json.WriteString("kind", name);
                json.WriteNumber("perSecond", Math.Round(measured.PerSecond, 1));
                json.WriteStartObject("milliseconds");
                foreach (var (label, share) in Percentiles)
                {
                    json.WriteNumber(label, Math.Round(measured.MillisecondsAt(share), 3));
                }

                json.WriteEndObject();
            });
            return;
        }

        var times = Percentiles.Select(percentile =>
            string.Create(CultureInfo.InvariantCulture, $"{percentile.Name} {measured.MillisecondsAt(percentile.Share):0.00} ms"));
        call.Console.Output.WriteLine($"{name,-12} {measured.PerSecond,9:0} a second   {string.Join("   ", times)}");
    }

    private static async Task RemoveAsync(KeysClient keys, string folder)
    {
        try
        {
            await keys.DeleteAsync(folder, new DeleteOptions { Recursive = true });
            await keys.DeleteAsync(Parent, new DeleteOptions { Directory = true });
        }
        catch (NetcdException)
        {
            // Nothing was written, another run is still active, or the cluster is down. In that case, the earlier error matters more.
        }
    }

    /// <summary>The request latencies in ascending order, and the total duration.</summary>
    private sealed record BenchSamples(double[] Milliseconds, TimeSpan Time)
    {
        public double PerSecond => Milliseconds.Length / Time.TotalSeconds;

        public double MillisecondsAt(double quantile) => Milliseconds[(int)((Milliseconds.Length - 1) * quantile)];
    }
}
