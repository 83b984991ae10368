using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Server.Proposals;

/// <summary>An encoded v3 request with the verdict of the applier's decoder, so that the log gets none that it cannot decode.</summary>
public readonly struct ProposalBody
{
    private ProposalBody(EntryKind kind, ReadOnlyMemory<byte> bytes, string? defect) => (Kind, Bytes, Defect) = (kind, bytes, defect);

    internal EntryKind Kind { get; }

    internal ReadOnlyMemory<byte> Bytes { get; }

    /// <summary>Why the request cannot be decoded, or null.</summary>
    internal string? Defect { get; }

    /// <summary>Runs the applier's decoder on a request.</summary>
    public static ProposalBody Decode(EntryKind kind, ReadOnlyMemory<byte> bytes) =>
        new(kind, bytes, (V3CommandCodec.DecodeBody(kind, bytes) as V3Command.Malformed)?.Reason);

    /// <summary>Takes a write that <see cref="MvccRequestCodec"/> has already decoded from <paramref name="bytes"/>.</summary>
    public static ProposalBody OfDecoded(MvccRequest request, ReadOnlyMemory<byte> bytes) => new(
        request switch
        {
            TxnRequest => EntryKind.Txn,
            PutRequest => EntryKind.Put,
            DeleteRangeRequest => EntryKind.DeleteRange,
            _ => throw new ArgumentException("The request is no write.", nameof(request)),
        },
        bytes,
        defect: null);
}
