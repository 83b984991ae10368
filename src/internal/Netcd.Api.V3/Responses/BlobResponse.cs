namespace Netcd.Api.V3.Responses;

/// <summary>A <c>SnapshotResponse</c> without a header. Its blob is copied straight into the slices.</summary>
internal sealed class BlobResponse : V3Response
{
    private const int RemainingBytesField = 2, BlobField = 3, VersionField = 4;

    private readonly long _remainingBytes;
    private readonly ArraySegment<byte> _blob;
    private readonly byte[] _version;
    private bool _hasBlobBegun;

    public BlobResponse(long remainingBytes, ArraySegment<byte> blob, byte[] version)
    {
        (_remainingBytes, _blob, _version) = (remainingBytes, blob, version);
        Length = (remainingBytes == 0 ? 0 : FieldWriter.SizeOfVarint((ulong)remainingBytes)) + FieldWriter.SizeOf(blob.Count)
            + (version.Length == 0 ? 0 : FieldWriter.SizeOf(version.Length));
    }

    protected override Content NextPart(ref FieldWriter framing)
    {
        if (_hasBlobBegun)
        {
            framing.BeginMessage(VersionField, _version.Length);
            return Content.Of(_version);
        }

        _hasBlobBegun = true;
        framing.Varint(RemainingBytesField, (ulong)_remainingBytes);
        framing.BeginMessage(BlobField, _blob.Count);
        return Content.Of(_blob);
    }
}
