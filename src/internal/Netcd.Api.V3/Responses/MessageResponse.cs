using Google.Protobuf;

namespace Netcd.Api.V3.Responses;

/// <summary>A response that is a generated protobuf message.</summary>
internal sealed class MessageResponse : V3Response
{
    private readonly IMessage _message;

    public MessageResponse(IMessage message) => (_message, Length) = (message, message.CalculateSize());

    protected override Content NextPart(ref FieldWriter framing)
    {
        if (Length > framing.Rest.Length)
        {
            return Content.Of(_message.ToByteArray());
        }

        _message.WriteTo(framing.Reserve((int)Length));
        return default;
    }
}
