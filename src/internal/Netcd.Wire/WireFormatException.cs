namespace Netcd.Wire;

/// <summary>The bytes are not a valid protobuf message.</summary>
public sealed class WireFormatException(string message) : FormatException(message);
