using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The settings of proxy mode. A disabled timeout is <see cref="Timeout.InfiniteTimeSpan"/>.</summary>
internal sealed record ProxySettings
{
    /// <summary>Whether --proxy requests proxy mode.</summary>
    public required bool IsRequested { get; init; }

    /// <summary>Whether only GET requests are forwarded.</summary>
    public required bool IsReadOnly { get; init; }

    /// <summary>How long a member that failed gets no requests.</summary>
    public required TimeSpan FailureWait { get; init; }

    /// <summary>How often the member list is refreshed.</summary>
    public required TimeSpan RefreshInterval { get; init; }

    public required TimeSpan DialTimeout { get; init; }

    /// <summary>How long writing a request to a member may stall.</summary>
    public required TimeSpan WriteTimeout { get; init; }

    /// <summary>How long reading from a member may stall, before or during its response.</summary>
    public required TimeSpan ReadTimeout { get; init; }

    public static ProxySettings From(FlagValues flags) => new()
    {
        IsRequested = flags.Get(ProxyFlags.Proxy) != "off",
        IsReadOnly = flags.Get(ProxyFlags.Proxy) == "readonly",
        FailureWait = TimeSpan.FromMilliseconds(flags.Get(ProxyFlags.FailureWait)),
        RefreshInterval = TimeSpan.FromMilliseconds(flags.Get(ProxyFlags.RefreshInterval)),
        DialTimeout = ToTimeout(flags.Get(ProxyFlags.DialTimeout)),
        WriteTimeout = ToTimeout(flags.Get(ProxyFlags.WriteTimeout)),
        ReadTimeout = ToTimeout(flags.Get(ProxyFlags.ReadTimeout)),
    };

    private static TimeSpan ToTimeout(int milliseconds) =>
        milliseconds == 0 ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(milliseconds);
}
