using System.Globalization;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Measures what a quiet cluster costs the disk: five puts a second into 20 MB.</summary>
/// <remarks>
/// The device's counter includes all other writers. That of the process charges a whole folio of the page cache for one changed block.
/// </remarks>
internal sealed class TrickleWorkload(int valueBytes) : BenchWorkload("v3trickle")
{
    private const string Prefix = "quiet";

    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan PutInterval = TimeSpan.FromMilliseconds(200);

    public override Measurement Measure(BenchTarget target)
    {
        using var server = target.V3.Start();
        new V3KeyApi().WaitUntilWritable(server);
        using var client = new StoreClient(server.Endpoint);
        var keyCount = 20_000_000 / valueBytes;
        client.Fill(Prefix, keyCount, valueBytes);
        Thread.Sleep(SettleTime);

        var deviceBefore = ReadDeviceBytes(server.Folder);
        var (before, puts, lag) = (ProcessUsage.DiskBytes(server.ProcessId).Written, 0, TimeSpan.Zero);
        Repeater.While(() => lag = BackendLag.MeasureLongest(server, client, Duration), PutInterval, () =>
        {
            client.Put(StoreClient.Key(Prefix, Random.Shared.Next(keyCount)), valueBytes);
            puts++;
        });
        Thread.Sleep(SettleTime);
        return new Measurement(
            [
                new("device KB/put", (ReadDeviceBytes(server.Folder) - deviceBefore) / 1e3 / puts, Better.Lower),
                new("write_bytes KB/put", (ProcessUsage.DiskBytes(server.ProcessId).Written - before) / 1e3 / puts, Better.Lower),
                new("longest lag of db ms", lag.TotalMilliseconds, Better.Lower),
            ],
            ErrorCount: 0);
    }

    /// <summary>Returns the bytes written to the device of a folder; NaN if it has none.</summary>
    private static double ReadDeviceBytes(string folder)
    {
        const int SectorBytes = 512, WrittenSectorsField = 6;
        var path = $"/sys/dev/block/{ChildProcess.Succeed("stat", "--format=%Hd:%Ld", folder).Trim()}/stat";
        var fields = File.Exists(path) ? File.ReadAllText(path).Split(' ', StringSplitOptions.RemoveEmptyEntries) : null;
        return fields is null ? double.NaN : double.Parse(fields[WrittenSectorsField], CultureInfo.InvariantCulture) * SectorBytes;
    }
}
