namespace Netcd.Server.Admission;

/// <summary>What a client has used since the member began to track it: a row of <c>/netcd/clients</c>.</summary>
/// <param name="Name">Such as <c>user alice</c>, <c>certificate kube-apiserver</c> or <c>address 10.0.0.7</c>.</param>
/// <param name="Requests">The number of its requests. A stream counts once.</param>
/// <param name="Bytes">The size of its requests and responses.</param>
/// <param name="TimeMs">The total duration of its requests, without watches and other streams.</param>
/// <param name="Watches">Its open watches.</param>
/// <param name="Held">Its requests that waited for those of other clients.</param>
/// <param name="OverLimit">Its requests beyond a limit.</param>
/// <param name="Prefixes">The prefixes of most of its recent requests, the busiest first.</param>
public sealed record ClientUsage(
    string Name, long Requests, long Bytes, long TimeMs, int Watches, long Held, long OverLimit, IReadOnlyList<string> Prefixes);
