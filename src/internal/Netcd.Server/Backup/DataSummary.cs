using System.Globalization;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Store.V2;

namespace Netcd.Server.Backup;

/// <summary>How much a copy of the data has, for an operator who must choose between copies.</summary>
public sealed record DataSummary(long V3Keys, int V2Keys, int Users, long Revision)
{
    public static DataSummary Of(V2Store v2, MvccReader v3)
    {
        byte[] unbounded = [0];
        var all = (V3Result.Found)v3.Range(new RangeRequest(new KeyRange(unbounded, unbounded)) { CountOnly = true });
        return new DataSummary(all.Count, DataCopy.CountKeys(v2), v3.Auth.Users.Count, v3.CurrentRevision);
    }

    /// <summary>Applies the whole log, as a restore would. The v3 data goes to a scratch file in <paramref name="scratch"/>.</summary>
    public static DataSummary Of(RecoveredState log, V3Data v3, string scratch)
    {
        using var replay = LogReplay.Open(
            scratch, v2Data: null, output => SnapshotBackend.Write(snapshotIndex: 1, BackendMembership.Empty, v3.Buckets, output));
        foreach (var entry in v3.Entries)
        {
            replay.Apply(entry, ApplyRules.None, nowNs: 0);
        }

        return Of(LogReplay.RunV2(log, nowNs: 0), replay.V3Store);
    }

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"v3 keys: {V3Keys}, v2 keys: {V2Keys}, v3 users: {Users}, last revision: {Revision}");
}
