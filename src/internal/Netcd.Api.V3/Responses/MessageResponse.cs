using Google.Protobuf;

namespace Netcd.Api.V3.Responses;

/// <summary>A response that is a generated protobuf message.</summary>
internal sealed class MessageResponse : V3Response
{
    private readonly IMessage _message;

    public MessageResponse(IMessage message) => (_message, Length) = (message, message.CalculateSize());

    protected override int NextItemBytes => (int)Length;

    protected override bool TryWriteItem(ref FieldWriter writer, bool mayBlock)
    {
        _message.WriteTo(writer.Reserve(NextItemBytes));
        return true;
    }
}
