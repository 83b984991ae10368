using System.Text;
using Netcd.GoText;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Wire;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Describes a log entry in one line.</summary>
internal static class EntryFormatter
{
    /// <exception cref="WireFormatException">The entry is not a valid request.</exception>
    public static string Format(Entry entry)
    {
        if (entry.Type == EntryType.ConfChange)
        {
            var change = ConfChangeCodec.Decode(entry.Data.Span);
            return $"{change.Type} {change.Member} {Encoding.UTF8.GetString(change.Context.Span)}".TrimEnd();
        }

        var envelope = EntryEnvelope.Decode(entry.Data);
        return envelope.Kind switch
        {
            EntryKind.None => "a leader begins its term",
            EntryKind.V2 => V2Description.Of(V2CommandCodec.Decode(envelope)!), // Not null for this kind.
            EntryKind.ClusterVersionSet or EntryKind.ClusterMemberAttrSet or EntryKind.DowngradeInfoSet =>
                $"{envelope.Kind} {Format(ClusterCommandCodec.Decode(entry.Data))}".TrimEnd(),
            var kind when Enum.IsDefined(kind) => V3RequestFormatter.Format(envelope),
            _ => $"a request of {entry.Data.Length} bytes that only a later version of etcd knows",
        };
    }

    /// <summary>Formats a key with its value and expiration.</summary>
    public static string Format(ReadOnlySpan<byte> key, byte[]? value, long expirationNs) =>
        GoQuote.Quote(key) + (value is null ? " is a directory" : $" = {V2ValueFormatter.Format(key, value)}")
        + (expirationNs == 0 ? "" : $" expires={StoredTime.Format(expirationNs)}");

    private static string Format(ClusterCommand? command) => command switch
    {
        ClusterCommand.SetVersion set => GoQuote.Quote(Encoding.UTF8.GetBytes(set.Version)),
        ClusterCommand.SetAttributes set => $"{set.Member} {Encoding.UTF8.GetString(set.Json)}",
        ClusterCommand.SetDowngrade { Job: { IsEnabled: true } job } => $"to {GoQuote.Quote(Encoding.UTF8.GetBytes(job.TargetVersion))}",
        ClusterCommand.SetDowngrade => "ended",
        null => "",
    };
}
