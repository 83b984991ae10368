using System.Runtime.InteropServices;
using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Responses;

/// <summary>A <see cref="LeaseTimeToLiveResponse"/> that needs no object for each of its keys.</summary>
internal sealed class LeaseKeysResponse : V3Response
{
    private readonly byte[] _head;
    private readonly IReadOnlyList<ReadOnlyMemory<byte>> _keys;
    private int _next = -1;

    /// <param name="head">The other fields.</param>
    /// <param name="keys">The keys of the lease.</param>
    public LeaseKeysResponse(LeaseTimeToLiveResponse head, IReadOnlyList<ReadOnlyMemory<byte>> keys)
    {
        (_head, _keys) = (head.ToByteArray(), keys);
        Length = _head.Length + keys.Sum(static key => (long)FieldWriter.SizeOf(key.Length));
    }

    protected override Content NextPart(ref FieldWriter framing)
    {
        if (_next++ < 0)
        {
            return Content.Of(_head);
        }

        var key = _keys[_next - 1];
        framing.BeginMessage(LeaseTimeToLiveResponse.KeysFieldNumber, key.Length);
        return Content.Of(MemoryMarshal.TryGetArray(key, out var bytes) ? bytes : key.ToArray());
    }
}
