using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>The program that runs as another member, as it describes itself.</summary>
/// <param name="Id">The member.</param>
/// <param name="Release">The etcd release that it is, or announces.</param>
/// <param name="Cluster">The cluster version that it knows, or <c>not_decided</c>.</param>
/// <param name="Status">What a netcd adds; null for an etcd, and in the 2.3 dialect.</param>
internal sealed record PeerProgram(MemberId Id, Version Release, string Cluster, ClusterStatus? Status)
{
    public bool IsEtcd3 => Status is null && Release.Major >= 3;

    /// <summary>Whether it panics at a v2 entry.</summary>
    public bool LacksV2 => IsEtcd3 && EtcdFeatures.Of(Release).LacksV2;

    /// <summary>Whether it is a netcd member that would apply entries differently. Its status has no version to compare.</summary>
    public bool IsTooOld { get; private init; }

    public V3Support Support => Status switch
    {
        null => V3Support.Etcd,
        { V3Revision: null } => V3Support.NetcdWithoutV3,
        _ => V3Support.KeepsV3AndUsers,
    };

    /// <summary>Returns null if the member does not respond at any of its URLs.</summary>
    public static async Task<PeerProgram?> QueryAsync(
        MemberRecord member, IClusterInquiry inquiry, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (await inquiry.GetVersionAsync(member, timeout, cancellationToken) is not { } version
            || !EtcdVersion.TryParse(version.Server, out var release))
        {
            return null;
        }

        // Only a response distinguishes an etcd from a netcd. A timeout proves nothing.
        var status = await PeerStatusReader.FetchAsync(member, inquiry, timeout, cancellationToken);
        var program = new PeerProgram(member.Id, release, version.Cluster, Status: null)
        {
            IsTooOld = status?.Netcd is { HistoryText: null },
        };
        return release.Major < 3 ? program : status is null ? null : program with { Status = status.Netcd };
    }
}
