namespace Netcd.Conformance.V2.Tests.Cluster;

/// <summary>One request to one member of each cluster.</summary>
/// <remarks>
/// The target and body may contain placeholders: <c>{id-F}</c>, <c>{number-F}</c> (the ID in decimal), <c>{peer-F}</c>, and
/// <c>{added}</c> for the ID of the most recently added member.
/// </remarks>
internal sealed record ClusterStep(string Role, string Method, string Target)
{
    /// <summary>The request body, or null for none.</summary>
    public string? Body { get; init; }

    public string ContentType { get; init; } = "application/json";

    public bool IsForPeerPort { get; init; }

    /// <summary>If set, the request is retried until its response contains this text.</summary>
    public string? Until { get; init; }

    /// <summary>The name of the accepted difference that the body must show, or null. If set, only the status must match.</summary>
    public string? Accepted { get; init; }

    public bool ChangesMembers => Method != "GET" && !IsForPeerPort && Target.StartsWith("/v2/members", StringComparison.Ordinal);

    public override string ToString() => $"{Role}{(IsForPeerPort ? " (peer port)" : "")}: {Method} {Target} {Body}";
}
