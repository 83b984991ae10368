namespace Netcd.Client;

/// <summary>Why one endpoint gave no answer.</summary>
/// <param name="Endpoint">The client URL that was tried.</param>
/// <param name="Reason">What went wrong, for a person.</param>
/// <param name="Exception">The failure as an exception, for a program to examine.</param>
public sealed record EndpointFailure(Uri Endpoint, string Reason, Exception Exception);
