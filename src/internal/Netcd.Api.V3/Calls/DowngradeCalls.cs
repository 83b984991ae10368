using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Server.Cluster;
using Netcd.Server.Proposals;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Implements Downgrade. The call starts or cancels the job, and the leader does the rest. Thread-safe.</summary>
/// <remarks>A downgrade from 3.5 is validated as in etcd, but never started: no etcd 3.4 or 3.5 would start on the result.</remarks>
internal sealed class DowngradeCalls(Member member, ResponseHeaders headers)
{
    public async ValueTask<IMessage> DowngradeAsync(DowngradeRequest request, V3Call call)
    {
        var cluster = member.Cluster;
        var (isSupported, isRunning) = (cluster.Features.HasDowngrade, cluster.IsDowngrading);
        switch (request.Action)
        {
            case DowngradeRequest.Types.DowngradeAction.Cancel when isRunning:
                await ProposeAsync(DowngradeJob.Ended, call);
                break;
            case DowngradeRequest.Types.DowngradeAction.Cancel when !member.Version.Features.HasDowngrade:
                throw RpcErrors.NoDowngradeJob();
            case DowngradeRequest.Types.DowngradeAction.Cancel:
                break;
            case DowngradeRequest.Types.DowngradeAction.Validate:
                ValidateTarget(request.Version, cluster);
                break;
            default:
                var target = ValidateTarget(request.Version, cluster);
                await ProposeAsync(
                    isSupported && Enum.IsDefined(request.Action) ? DowngradeJob.To(target) : throw RpcErrors.DowngradeNotSupported(),
                    call);
                break;
        }

        return new DowngradeResponse
        {
            Header = headers.AtCurrentRevision(),
            Version = (isSupported || isRunning ? cluster.ParsedVersion?.ToString(fieldCount: 2) : cluster.Version) ?? "",
        };
    }

    private static Version ValidateTarget(string text, ClusterView cluster) =>
        !Version.TryParse(text, out var target) ? throw RpcErrors.WrongDowngradeVersionFormat()
        : cluster.ParsedVersion is not { } current || (target.Major, target.Minor + 1) != (current.Major, current.Minor)
            ? throw RpcErrors.InvalidDowngradeTarget()
        : cluster.IsDowngrading ? throw RpcErrors.DowngradeInProgress()
        : target;

    private async Task ProposeAsync(DowngradeJob job, V3Call call)
    {
        if (await member.Proposals.ProposeAsync(new ClusterCommand.SetDowngrade(job), asV2Put: false, call.CancellationToken)
            is ProposalResult.Failed failed)
        {
            throw RpcErrors.Of(failed);
        }
    }
}
