using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc.Auth;

namespace Netcd.Api.V3.Responses;

/// <summary>A header and a list of users or roles. A generated message could not hold a name that is not UTF-8.</summary>
internal sealed class NamesResponse : V3Response
{
    private readonly byte[][] _fields;
    private int _next;

    public NamesResponse(ResponseHeader header, IEnumerable<string> names)
    {
        _fields = [header.ToByteArray(), .. names.Select(static name => AuthName.Encode(name))];
        Length = _fields.Sum(static bytes => (long)FieldWriter.SizeOf(bytes.Length));
    }

    protected override Content NextPart(ref FieldWriter framing)
    {
        framing.BeginMessage(field: _next == 0 ? 1 : 2, _fields[_next].Length);
        return Content.Of(_fields[_next++]);
    }
}
