using System.Text;
using Netcd.Client;
using Netcd.Client.Statistics;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Undo.Keys;
using Netcd.SharedSource.Probes;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Undo;

/// <summary>Adds up the writes of an undo against the quotas of the store and of the prefixes, before the first is made.</summary>
internal sealed class UndoSpace(bool isV2)
{
    /// <summary>The most that a v3 record takes beside its key and value.</summary>
    private const long RecordBytes = 72;

    /// <summary>While a transaction is in flight, the store charges 256 bytes for each of its puts.</summary>
    private const long InFlightBytes = V3Undo.BatchKeys * 256;

    private const string Store = "the store";

    private readonly List<Quota> _quotas = [];

    /// <summary>Which quota the writes exceed; null if they fit.</summary>
    private string? Shortage => _quotas.Find(static quota => quota.Peak > Math.Max(quota.Free, 0)) is { } full
        ? $"the undo needs {full.Peak} {(full.CountsKeys ? "keys" : "bytes")}, and {full.Name} has room for {Math.Max(full.Free, 0)}"
        : null;

    /// <summary>Refuses an undo whose writes do not fit.</summary>
    public static async Task RequireAsync(
        Invocation call, NetcdClient cluster, string prefix, UndoReport report, Func<UndoSpace, Task> addWrites)
    {
        if (call.Flags.Switch("ignore-quota"))
        {
            return;
        }

        var room = new UndoSpace(isV2: call.Api == EtcdApi.V2);
        await room.ReadQuotasAsync(cluster, prefix, report);
        await addWrites(room);
        if (room.Shortage is { } shortage)
        {
            report.Refuse(
                ExitCode.ServerError, $"{shortage}. Delete keys and compact, or raise that quota. To write what fits, add --ignore-quota.");
        }
    }

    private async Task ReadQuotasAsync(NetcdClient cluster, string prefix, UndoReport report)
    {
        try
        {
            var statistics = cluster.Statistics;
            var metrics = MemberHealthMetrics.Parse(await statistics.GetMetricsAsync());
            if (!isV2 && !await statistics.IsHealthyAndAlarmFreeAsync() && await statistics.IsHealthyAsync())
            {
                _quotas.Add(new("the store, under NOSPACE,", Prefix: "", CountsKeys: false, Free: 0));
            }
            else if (!isV2 && metrics is { QuotaBytes: > 0 and var quota, V3Bytes: { } used })
            {
                _quotas.Add(new(Store, Prefix: "", CountsKeys: false, (long)(quota - used) - InFlightBytes));
            }

            var settings = (await statistics.GetNetcdInfoAsync())?.Settings;
            if (metrics.PrefixQuotas.Count > 0 || settings?.GetValueOrDefault("compact-near-quota") is not (null or "none"))
            {
                AddPrefixes(await statistics.GetPrefixQuotasAsync(prefix));
            }
        }
        catch (NetcdException problem)
        {
            report.Note($"Not all quotas could be read, so one may stop the undo halfway: {problem.Message}");
        }
    }

    /// <inheritdoc cref="UndoReport.Add"/>
    public void Add(string key, byte[]? present, byte[]? wanted)
    {
        // In v3 a deletion frees no byte, and its key counts until the transaction ends.
        var keyBytes = Encoding.UTF8.GetByteCount(key);
        var bytes = isV2 ? SizeInV2(wanted) - SizeInV2(present) : RecordBytes + keyBytes + (wanted?.Length ?? 0);
        var keys = isV2 && key.EndsWith('/') ? 0 : present is null ? 1 : isV2 && wanted is null ? -1 : 0;
        foreach (var quota in _quotas.Where(quota => key.StartsWith(quota.Prefix, StringComparison.Ordinal)))
        {
            var added = quota.CountsKeys ? keys : bytes;
            quota.Sum += added;
            if (wanted is not null && added > 0)
            {
                quota.Peak = Math.Max(quota.Peak, quota.Sum);
            }
        }

        long SizeInV2(byte[]? value) => value is null ? 0 : NodeSize.OverheadBytes + "/1".Length + keyBytes + NodeSize.OfText(value);
    }

    private void AddPrefixes(IEnumerable<PrefixSize> sizes)
    {
        foreach (var size in sizes)
        {
            if (size.Prefix == "" && _quotas is [{ Name: Store } store, ..])
            {
                _quotas[0] = store with { Free = store.Free + size.ReclaimableBytes };
            }

            var prefix = size.Prefix == "*" ? "" : isV2 ? $"{size.Prefix.TrimEnd('/')}/" : size.Prefix;
            if (size.BytesMax is { } bytesMax)
            {
                _quotas.Add(new($"prefix {size.Prefix}", prefix, CountsKeys: false, bytesMax - size.Bytes + size.ReclaimableBytes));
            }

            if (size.KeysMax is { } keysMax)
            {
                _quotas.Add(new($"prefix {size.Prefix}", prefix, CountsKeys: true, keysMax - size.Keys));
            }
        }
    }

    private sealed record Quota(string Name, string Prefix, bool CountsKeys, long Free)
    {
        public long Sum { get; set; }

        /// <summary>The highest sum after a write that the quota can refuse.</summary>
        public long Peak { get; set; }
    }
}
