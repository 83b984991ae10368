using System.Text.Json;
using Netcd.Disk;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Store;
using Netcd.Wire;

namespace Netcd.Server.Apply;

/// <summary>Rebuilds the v2 store of a data directory without starting a member.</summary>
public static class V2LogReplay
{
    /// <summary>Loads the snapshot and applies every v2 request and membership change after it, committed or not.</summary>
    /// <param name="content">The snapshot and the log.</param>
    /// <param name="nowNs">The current time, for the TTLs shown in the event history.</param>
    /// <exception cref="Store.Persistence.StoreFormatException">The snapshot is not a v2 store.</exception>
    /// <exception cref="Startup.MemberStartException">The snapshot has a malformed member.</exception>
    /// <exception cref="EntryNotUnderstoodException">An entry is malformed.</exception>
    public static KeyStore Run(Recovery content, long nowNs)
    {
        var store = content.OpenSnapshotData is { } open ? KeyStore.Load(open()) : new KeyStore();
        var membership = new ClusterMembership(content.Metadata, store);
        membership.ReadFromStore();
        var keys = new KeysApplier(store, membership, versions: null);
        foreach (var entry in content.Entries)
        {
            try
            {
                if (entry.Type == EntryType.ConfChange)
                {
                    membership.Apply(ConfChangeCodec.Decode(entry.Data.Span), nowNs);
                }
                else if (KeyCommandCodec.Decode(entry.Data) is { } command)
                {
                    keys.Apply(command, nowNs);
                }
            }
            catch (Exception malformed) when (malformed is WireFormatException or JsonException)
            {
                throw new EntryNotUnderstoodException(entry.Id, malformed.Message);
            }
        }

        return store;
    }
}
