using System.Text.Json;
using Netcd.Disk;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Store.V2;
using Netcd.Wire;

namespace Netcd.Server.V2;

/// <summary>Rebuilds the v2 store of a data directory without starting a member.</summary>
public static class V2LogReplay
{
    /// <summary>Loads the snapshot and applies every v2 request and membership change after it, committed or not.</summary>
    /// <param name="content">The snapshot and the log.</param>
    /// <param name="nowNs">The current time, for the TTLs shown in the event history.</param>
    /// <exception cref="Store.V2.Persistence.V2StoreFormatException">The snapshot is not a v2 store.</exception>
    /// <exception cref="Server.Lifecycle.MemberStartException">The snapshot has a malformed member.</exception>
    /// <exception cref="EntryNotApplicableException">An entry is malformed.</exception>
    public static V2Store Run(RecoveredState content, long nowNs)
    {
        var store = content.OpenSnapshotData is { } open ? V2Store.Load(open()) : new V2Store();
        var cluster = new ClusterState(store);
        var keys = new V2Applier(store, cluster);
        foreach (var entry in content.Entries)
        {
            try
            {
                if (entry.Type == EntryType.ConfChange)
                {
                    cluster.Apply(ConfChangeCodec.Decode(entry.Data.Span), entry.Index, etcd: null, nowNs);
                }
                else if (ClusterCommandCodec.Decode(entry.Data) is { } change)
                {
                    cluster.Apply(change, nowNs);
                }
                else if (V2CommandCodec.Decode(entry.Data) is { } command)
                {
                    keys.Apply(command, entry.Index, nowNs);
                }
            }
            catch (Exception malformed) when (malformed is WireFormatException or JsonException)
            {
                throw new EntryNotApplicableException(entry.Id, malformed.Message);
            }
        }

        return store;
    }
}
