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

/// <summary>One line of the limits file. All requests that it selects share its limits. Immutable.</summary>
/// <param name="Name">Whom it selects, such as <c>user alice</c>. Unique in the file.</param>
/// <param name="Limits">By <see cref="LimitKind"/>; null for none.</param>
internal sealed record LimitRule(string Name, IReadOnlyList<long?> Limits)
{
    public string? User { get; init; }

    public string? Certificate { get; init; }

    public IPNetwork? Network { get; init; }

    public static string NameOf(LimitKind kind) => kind switch
    {
        LimitKind.Requests => "requests",
        LimitKind.Bytes => "bytes",
        LimitKind.Watches => "watches",
        _ => "leases",
    };

    public long? LimitOf(LimitKind kind) => Limits[(int)kind];

    public bool Selects(string? user, string? certificate, IPAddress? address) =>
        Network is { } network ? address is not null && network.Contains(address)
        : User is not null ? User == user
        : Certificate == certificate;
}
