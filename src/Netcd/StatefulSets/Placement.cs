using Netcd.Server.Options;

namespace Netcd.StatefulSets;

/// <summary>The outcome of one attempt to find a pod's place.</summary>
internal abstract record Placement
{
    private Placement()
    {
    }

    public sealed record Start(MemberOptions Options) : Placement;

    /// <param name="Reason">Completes the sentence "waiting, since".</param>
    public sealed record Wait(string Reason) : Placement;
}
