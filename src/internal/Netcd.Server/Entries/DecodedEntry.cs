using System.Text.Json;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Wire;

namespace Netcd.Server.Entries;

/// <summary>What a normal entry asks for, as a member and a replay read it. With neither command, it is a v3 request or empty.</summary>
/// <param name="Envelope">The entry.</param>
/// <param name="V2">Its v2 request, if any.</param>
/// <param name="Cluster">Its change to the cluster, if any. Up to etcd 3.6 that may be a v2 request too, and then goes first.</param>
internal readonly record struct DecodedEntry(EntryEnvelope Envelope, V2Command? V2, ClusterCommand? Cluster)
{
    /// <exception cref="EntryNotApplicableException">The entry is malformed.</exception>
    public static DecodedEntry Of(Entry entry) => Guard(entry, static entry =>
    {
        var envelope = EntryEnvelope.Decode(entry.Data);
        var v2 = V2CommandCodec.Decode(envelope);
        return new DecodedEntry(envelope, v2, ClusterCommandCodec.Decode(envelope, v2));
    });

    /// <summary>Runs something that reads an entry, and adds the entry's ID to a format error.</summary>
    public static T Guard<T>(Entry entry, Func<Entry, T> read)
    {
        try
        {
            return read(entry);
        }
        catch (Exception malformed) when (malformed is WireFormatException or JsonException)
        {
            throw new EntryNotApplicableException(entry.Id, malformed.Message);
        }
    }
}
