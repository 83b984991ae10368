using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Server.Entries;

/// <summary>
/// A v3 request with the verdict of the applier's decoder, so that the log gets none that it cannot decode. A KV request is held decoded
/// and encoded anew, so that the log gets none that an etcd would read differently.
/// </summary>
public readonly struct ProposalBody
{
    private readonly MvccRequest? _keys;
    private readonly ReadOnlyMemory<byte> _bytes;

    private ProposalBody(EntryKind kind, MvccRequest? keys, ReadOnlyMemory<byte> bytes, string? defect) =>
        (Kind, _keys, _bytes, Defect) = (kind, keys, bytes, defect);

    public EntryKind Kind { get; }

    /// <summary>Why the request cannot be decoded, or null.</summary>
    internal string? Defect { get; }

    /// <summary>Runs the applier's decoder on a request that this member has encoded. Never pass a client's bytes.</summary>
    public static ProposalBody Decode(EntryKind kind, ReadOnlyMemory<byte> bytes) => V3CommandCodec.DecodeBody(kind, bytes) switch
    {
        V3Command.Keys keys => Of(keys.Request),
        var command => new(kind, keys: null, bytes, (command as V3Command.Malformed)?.Reason),
    };

    public static ProposalBody Of(MvccRequest request) => new(V3CommandCodec.KindOf(request), request, bytes: default, defect: null);

    /// <summary>Encodes the data of the log entry.</summary>
    internal ReadOnlyMemory<byte> Encode(ulong requestId, V3Identity caller, ApplyRules rules) => _keys is null
        ? V3CommandCodec.Encode(requestId, Kind, _bytes.Span, caller, rules)
        : V3CommandCodec.Encode(_keys, V3CommandCodec.HeaderOf(requestId, caller, rules));
}
