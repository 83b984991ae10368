using Netcd.Server.Entries;
using Netcd.Store.V2;

namespace Netcd.Simulation.Clients;

/// <summary>One v2 client request, with what clients had seen when it was sent.</summary>
internal sealed class ClientOperation
{
    public required int Client { get; init; }

    public required KeyPath Key { get; init; }

    /// <summary>Null for a quorum read.</summary>
    public V2Command? Command { get; init; }

    /// <summary>In true simulation time.</summary>
    public required TimeSpan InvokedAt { get; init; }

    /// <summary>The highest index that any client had seen by then. The response must not be older.</summary>
    public required ulong KnownIndex { get; init; }

    /// <summary>The minimum lifetime of the key, or null if it never expires.</summary>
    public TimeSpan? Ttl { get; init; }

    public override string ToString() =>
        $"client {Client}: "
        + (Command is { } c
            ? $"{(c.Refresh is true ? "refresh" : c.Method)} {Key}={EventValue(c.Value)} prev={EventValue(c.PrevValue)}/{c.PrevExist}"
            : $"quorum read of {Key}")
        + $", sent at {InvokedAt.TotalSeconds:F3} s";

    private static string EventValue(byte[] value) => System.Text.Encoding.UTF8.GetString(value);
}
