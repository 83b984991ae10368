using Grpc.Core;

namespace Netcd.Client.V3.Leases;

/// <summary>The session of a lock or a campaign was lost. The failure is transient: a new call gets a new session.</summary>
/// <param name="message">What was lost.</param>
public sealed class SessionLostException(string message) : NetcdV3Exception(StatusCode.Unavailable, message);
