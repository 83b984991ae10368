namespace Netcd.Server.Compatibility.Checking;

/// <summary>A member of the cluster, and what it reports on its peer port.</summary>
/// <param name="Id">Its ID, in hexadecimal; empty if unknown.</param>
/// <param name="PeerUrls">Its peer URLs.</param>
public sealed record ProbedMember(string Id, IReadOnlyList<string> PeerUrls)
{
    /// <summary>Empty if unknown.</summary>
    public string Name { get; init; } = "";

    public bool IsSelf { get; init; }

    /// <summary>Whether it has said that it is a netcd.</summary>
    public bool IsNetcd { get; init; }

    public bool IsLearner { get; init; }

    /// <summary>Null if it does not respond.</summary>
    public Version? ServerVersion { get; init; }

    /// <summary>Null if it does not respond or has not decided.</summary>
    public Version? ClusterVersion { get; init; }

    /// <summary>Why it does not respond.</summary>
    public string Failure { get; init; } = "";

    public bool IsRunning => ServerVersion is not null;

    public override string ToString() => Describe(self: "this member");

    /// <param name="self">What to call the member if <see cref="IsSelf"/> is set.</param>
    public string Describe(string self) =>
        $"{(IsSelf ? self : IsLearner ? "learner" : "member")} {(Name.Length > 0 ? $"{Name} ({Id})" : Id)}";
}
