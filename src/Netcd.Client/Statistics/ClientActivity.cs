namespace Netcd.Client.Statistics;

/// <summary>What one client has used at a netcd member. The counters restart when the client has been idle for a while.</summary>
public sealed class ClientActivity
{
    internal ClientActivity(string name, IReadOnlyList<string> prefixes) => (Name, Prefixes) = (name, prefixes);

    /// <summary>Such as <c>user alice</c>, <c>certificate kube-apiserver</c> or <c>address 10.0.0.7</c>.</summary>
    public string Name { get; }

    /// <summary>The key prefixes of most of its recent requests, the busiest first.</summary>
    public IReadOnlyList<string> Prefixes { get; }

    /// <summary>The number of its requests. A stream counts once.</summary>
    public long Requests { get; internal init; }

    /// <summary>The size of its requests and responses.</summary>
    public long Bytes { get; internal init; }

    /// <summary>The total duration of its requests, without watches and other streams.</summary>
    public TimeSpan Time { get; internal init; }

    /// <summary>Its open watches.</summary>
    public long Watches { get; internal init; }

    /// <summary>Its requests that waited for those of other clients.</summary>
    public long Held { get; internal init; }

    /// <summary>Its requests beyond a limit, whether refused or only logged.</summary>
    public long OverLimit { get; internal init; }
}
