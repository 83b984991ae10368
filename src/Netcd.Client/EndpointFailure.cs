namespace Netcd.Client;

/// <summary>Describes why an endpoint did not respond.</summary>
/// <param name="Endpoint">The client URL that was tried.</param>
/// <param name="Reason">A human-readable description of the failure.</param>
/// <param name="Exception">The underlying exception.</param>
public sealed record EndpointFailure(Uri Endpoint, string Reason, Exception Exception);
