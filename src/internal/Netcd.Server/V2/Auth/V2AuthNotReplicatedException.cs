using Netcd.Server.Proposals;

namespace Netcd.Server.V2.Auth;

/// <summary>The cluster refused a change to users or roles, or did not apply it in time.</summary>
internal sealed class V2AuthNotReplicatedException(ProposalResult.Failed failure) : IOException(failure.Cause)
{
    public ProposalResult.Failed Failure => failure;
}
