using Microsoft.Extensions.Logging;
using Netcd.Embedded;

namespace Netcd.Testing;

/// <summary>The size of a test cluster, and the settings of its members.</summary>
public sealed class NetcdTestClusterOptions
{
    /// <summary>The number of members. Default 1. The cluster is available while a majority of them are running and connected.</summary>
    public int Members { get; init; } = 1;

    /// <summary>The members' logger factory; null for no logging.</summary>
    public ILoggerFactory? Loggers { get; init; }

    /// <inheritdoc cref="EmbeddedMemberOptions.RetentionPeriod"/>
    public TimeSpan RetentionPeriod { get; init; }

    /// <inheritdoc cref="EmbeddedMemberOptions.RetentionRevisions"/>
    public long RetentionRevisions { get; init; }

    /// <inheritdoc cref="EmbeddedMemberOptions.QuotaBytes"/>
    public long QuotaBytes { get; init; }
}
