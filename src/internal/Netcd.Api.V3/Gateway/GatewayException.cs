namespace Netcd.Api.V3.Gateway;

/// <summary>Thrown when a request's JSON is not a valid API message. The text matches etcd's gateway.</summary>
internal sealed class GatewayException(string text) : FormatException(text);
