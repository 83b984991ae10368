using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Responses;

/// <summary>A <see cref="LeaseTimeToLiveResponse"/> that needs no object for each of its keys.</summary>
internal sealed class LeaseKeysResponse : V3Response
{
    private readonly byte[] _head;
    private readonly IEnumerable<ReadOnlyMemory<byte>> _keys;
    private IEnumerator<ReadOnlyMemory<byte>>? _sent; // Null before the first part.

    /// <param name="head">The other fields.</param>
    /// <param name="keys">The keys of the lease.</param>
    public LeaseKeysResponse(LeaseTimeToLiveResponse head, IEnumerable<ReadOnlyMemory<byte>> keys)
    {
        (_head, _keys) = (head.ToByteArray(), keys);
        Length = _head.Length + keys.Sum(static key => (long)FieldWriter.SizeOf(key.Length));
    }

    protected override Content NextPart(ref FieldWriter framing)
    {
        if (_sent is null)
        {
            _sent = _keys.GetEnumerator();
            return Content.Of(_head);
        }

        _sent.MoveNext(); // The response ends with the last key.
        var key = _sent.Current;
        framing.BeginMessage(LeaseTimeToLiveResponse.KeysFieldNumber, key.Length);
        return Content.Of(MemoryMarshal.TryGetArray(key, out var bytes) ? bytes : key.ToArray());
    }
}
