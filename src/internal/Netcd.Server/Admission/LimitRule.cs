using System.Net;

namespace Netcd.Server.Admission;

/// <summary>What a rule can limit.</summary>
internal enum LimitKind
{
    Requests,
    Bytes,
    Watches,
    Leases,
}

/// <summary>By what a rule selects requests.</summary>
internal enum LimitTarget
{
    User,
    Certificate,
    Network,
}

/// <summary>One line of the limits file. All requests that it selects share its limits. Immutable.</summary>
/// <param name="Target">By what it selects.</param>
/// <param name="Value">The name or network, without quotation marks and the rest of a subject; or <see cref="Everybody"/>.</param>
internal sealed record LimitRule(LimitTarget Target, string Value)
{
    public const string Everybody = "*";

    /// <summary>Whom it selects, such as <c>user alice</c>.</summary>
    public string Name { get; } = Target switch
    {
        LimitTarget.User => $"user {Value}",
        LimitTarget.Certificate => $"certificate {Value}",
        _ => $"network {Value}",
    };

    /// <summary>The value as the file has it. It matches too, since a name may really have those quotation marks.</summary>
    public required string Written { get; init; }

    public IPNetwork? Network { get; init; }

    public int Line { get; init; }

    /// <summary>By <see cref="LimitKind"/>; null for none.</summary>
    public IReadOnlyList<long?> Limits { get; init; } = [];

    public static string NameOf(LimitKind kind) => kind switch
    {
        LimitKind.Requests => "requests",
        LimitKind.Bytes => "bytes",
        LimitKind.Watches => "watches",
        _ => "leases",
    };

    public long? LimitOf(LimitKind kind) => Limits[(int)kind];

    public bool Selects(string? user, string? certificate, IPAddress? address) => Target switch
    {
        LimitTarget.User => IsNamed(user),
        LimitTarget.Certificate => IsNamed(certificate),
        _ => Network is not { } network || (address is not null && network.Contains(address)),
    };

    /// <summary>Whether it selects everybody whom another rule is meant for.</summary>
    public bool Covers(LimitRule other) => (Target, Network) is (LimitTarget.Network, null) || (Target == other.Target && (
        Network is { } network
            ? other.Network is { } inner && network.PrefixLength <= inner.PrefixLength && network.Contains(inner.BaseAddress)
            : IsNamed(other.Value)));

    private bool IsNamed(string? name) => name is not null && (name == Value || name == Written || Value == Everybody);
}
