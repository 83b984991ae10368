namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>What the checks of one member need to know of the whole cluster.</summary>
/// <param name="CommitIndex">That of the leader, if it is known. An etcd leader does not report how far a learner lags.</param>
/// <param name="AreVotersEtcds">Whether each voter is known to run etcd.</param>
/// <param name="Space">The advice for a full store.</param>
internal sealed record ClusterFacts(double? CommitIndex, bool AreVotersEtcds, SpaceAdvice Space);
