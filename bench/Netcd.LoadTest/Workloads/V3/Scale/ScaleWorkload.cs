using System.Diagnostics;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Measures what a large store costs. Loading it takes long, so all steps share one load.</summary>
internal sealed class ScaleWorkload(LoadTestOptions options) : BenchWorkload("v3scale")
{
    public static readonly string[] DefaultSteps = [Restart, Serve, Join, Shrink, Restore];

    /// <summary>The scrub is slow on purpose, and etcd has none, so it runs only if it is named.</summary>
    public static readonly string[] Steps = [.. DefaultSteps, Scrub];

    private const string Restart = "restart", Serve = "serve", Join = "join", Shrink = "shrink", Restore = "restore", Scrub = "scrub";
    private const double ShrunkFactor = 1.5;

    /// <summary>A compaction is over when neither the file nor its used part has lost a megabyte for this long.</summary>
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(5);

    /// <summary>A file that is still too large gets longer: netcd moves all pages that it keeps before it can truncate.</summary>
    private static readonly TimeSpan QuietTimePerGB = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public override Measurement Measure(BenchTarget target)
    {
        using var store = new LargeStore(target.V3, options);
        try
        {
            Run(store);
            return store.Result;
        }
        catch
        {
            Console.Error.WriteLine(store.Server.LogText());
            throw;
        }
    }

    private void Run(LargeStore store)
    {
        var snapshot = $"{store.Server.Folder}/snapshot.db";
        new V3KeyApi().WaitUntilWritable(store.Server);
        store.Observe("load", store.Server, () => store.Client.Fill(LargeStore.Prefix, store.KeyCount, store.ValueBytes));
        store.Add("load, db MB", store.FileBytes / 1e6);
        (string Name, Action Run)[] steps =
        [
            (Restart, () => MeasureRestarts(store)),
            (Scrub, () => new ScrubStep(store).Run()),
            (Serve, () => new ServingStep(store, options.Duration).Run()),
            (Join, () => JoiningStep.Run(store)),
            (Restore, () => Save(store, snapshot)),
            (Shrink, () => MeasureShrink(store)),
            (Restore, () => MeasureRestored(store, snapshot)),
        ];
        foreach (var step in steps.Where(step => options.Steps.Contains(step.Name)))
        {
            step.Run();
        }
    }

    private static void MeasureRestarts(LargeStore store)
    {
        store.Server.Kill();
        store.Start("start after kill -9");
        new V3KeyApi().WaitUntilWritable(store.Server); // The stop has a write to save.
        store.Add("clean stop, s", LargeStore.Seconds(store.Server.Stop));
        store.Start("start after a clean stop");
    }

    private static void Save(LargeStore store, string snapshot)
    {
        store.Observe("HashKV", store.Server, () => store.Client.Call("Maintenance/HashKV", []));
        var (certificates, folder) = (store.Server.Cluster.Processes.Certificates, Path.GetDirectoryName(store.Server.Folder));
        var tls = certificates?.FilesOf("root") is var (cert, key)
            ? $"--cacert '{certificates.ClientAuthorityFile}' --cert '{cert}' --key '{key}'"
            : store.Server.Member.Options.ClientTls is null ? "" : $"--cacert '{folder}/ca.pem'";
        var command = $"{EtcdTool("etcdctl")} --endpoints {store.Server.Member.Options.ClientUrl} {tls} snapshot save '{snapshot}'";
        store.Observe("snapshot save", store.Server, () => BenchBinaries.Shell(command));
    }

    private static void MeasureShrink(LargeStore store)
    {
        var contentBytes = (store.KeyCount + 9L) / 10 * (store.ValueBytes + StoreClient.Key(LargeStore.Prefix, number: 0).Length);
        var revision = store.Client.DeleteNineTenths(LargeStore.Prefix, store.KeyCount);
        var shrunkAfter = Compact(store, "compact nine tenths", revision, contentBytes * ShrunkFactor);
        store.Add("compact nine tenths, s until db is 1.5 times its content", shrunkAfter);
        store.Add("compact nine tenths, db over content", (double)store.FileBytes / contentBytes);
    }

    private void MeasureRestored(LargeStore store, string snapshot)
    {
        var (data, spec) = ($"{store.Server.Folder}/data", store.Server.Member.Options);
        store.Server.Kill();
        store.Server.Member.Wipe();
        BenchBinaries.Shell($"{options.Ctl ?? EtcdTool("etcdutl")} snapshot restore '{snapshot}' --data-dir '{data}' --name {spec.Name} "
            + $"--initial-cluster {spec.InitialCluster} --initial-advertise-peer-urls {spec.PeerUrl}");
        File.Delete(snapshot);
        PageCache.Fill(store.Server);
        store.Start("start on the restored snapshot");
        Thread.Sleep(QuietTime);
        store.Add("start on the restored snapshot, own memory 5 s later MB", store.Server.OwnMB);
        Compact(store, "compact all", store.Client.DeleteAll(LargeStore.Prefix, store.KeyCount), fileBytes: 0);
        store.Add("compact all, db MB", store.FileBytes / 1e6);
    }

    /// <returns>The seconds until the file was no larger than <paramref name="fileBytes"/>; NaN if it never was.</returns>
    private static double Compact(LargeStore store, string name, long revision, double fileBytes)
    {
        var (reachedAfter, peakMB) = (double.NaN, 0.0);
        Thread.Sleep(QuietTime); // Until the deletes are in the file.
        store.BesidePuts(name, () =>
        {
            var clock = Stopwatch.StartNew();
            store.Client.Compact(revision);
            var (leastBytes, shrunkAt) = (long.MaxValue, clock.Elapsed);
            for (; clock.Elapsed - shrunkAt < QuietTime || IsMoving(clock.Elapsed - shrunkAt); Thread.Sleep(PollInterval))
            {
                var bytes = store.FileBytes + store.Client.ReadStatus().UsedBytes;
                (leastBytes, shrunkAt) = bytes < leastBytes - 1_000_000 ? (bytes, clock.Elapsed) : (leastBytes, shrunkAt);
                reachedAfter = double.IsNaN(reachedAfter) && store.FileBytes <= fileBytes ? clock.Elapsed.TotalSeconds : reachedAfter;
                peakMB = Math.Max(peakMB, store.Server.OwnMB);
            }
        });
        store.Add($"{name}, most own memory MB", peakMB);
        return reachedAfter;

        bool IsMoving(TimeSpan quietTime) => double.IsNaN(reachedAfter) && quietTime < QuietTimePerGB * (store.FileBytes / 1e9);
    }

    private static string EtcdTool(string name) => $"'{BenchBinaries.InstallEtcd35(name)}'";
}
