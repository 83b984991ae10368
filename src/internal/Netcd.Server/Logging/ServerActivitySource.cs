using System.Diagnostics;

namespace Netcd.Server.Logging;

/// <summary>The source of trace spans. No span is created while there is no listener.</summary>
public static class ServerActivitySource
{
    /// <summary>The source name that listeners subscribe to.</summary>
    public const string Name = "netcd";

    public static ActivitySource Source { get; } = new(Name);
}
