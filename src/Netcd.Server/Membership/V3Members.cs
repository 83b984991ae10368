using System.Text.Json;
using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Server.Proposals;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Membership;

/// <summary>
/// Sees to it that the first write of the v3 API finds all members able to apply it: one that is not would have to stop. Thread-safe.
/// </summary>
/// <remarks>After the first key no member is asked: an etcd cannot be told from a netcd that is down, which must not stop writes.</remarks>
internal sealed class V3Members(MemberId self, ClusterMembership membership, RevisionReader revisions, IClusterInquiry inquiry)
{
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(2);

    private ClusterView? _able; // The last membership whose members were all asked.

    /// <summary>Why nothing may be written yet; null if it may.</summary>
    public async ValueTask<ProposalResult.Failed?> FindObstacleAsync(CancellationToken cancellationToken)
    {
        var view = membership.Current;
        if (revisions.CurrentRevision > 1 || view.Members.Count <= 1 || ReferenceEquals(Volatile.Read(ref _able), view))
        {
            return null;
        }

        foreach (var other in view.Members.Values.Where(other => other.Id != self))
        {
            var (answers, revision, _) = await AskAsync(other.PeerUrls, inquiry, cancellationToken);
            if (revision is null)
            {
                var problem = answers
                    ? "is a netcd without the v3 API (an older one, or one with --enable-v3=false)"
                    : "does not answer, or is an etcd";
                return new ProposalResult.Failed(
                    $"etcdserver: not capable: member {other.Id} at {string.Join(',', other.PeerUrls)} {problem}; "
                    + "the first write of the v3 API needs all members to run, as netcds that serve it");
            }
        }

        Volatile.Write(ref _able, view);
        return null;
    }

    /// <summary>Asks the member at these URLs. The revision is null unless it is a netcd that answers and serves the v3 API.</summary>
    public static async Task<(bool Answers, long? Revision, bool LeasesGranted)> AskAsync(
        IEnumerable<string> peerUrls, IClusterInquiry inquiry, CancellationToken cancellationToken)
    {
        foreach (var url in peerUrls)
        {
            if (await inquiry.GetStatusAsync(url, AnswerTime, cancellationToken) is { } answer)
            {
                using var status = JsonDocument.Parse(answer);
                return (
                    true,
                    status.RootElement.TryGetProperty("v3Revision", out var revision) ? revision.GetInt64() : null,
                    status.RootElement.TryGetProperty("v3LeasesGranted", out _));
            }
        }

        return (false, null, false);
    }
}
