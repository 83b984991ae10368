using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Tools.Findings;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>What a cluster says of itself, to tell its backup from that of another.</summary>
/// <param name="ClusterId">Null if no member has reported it. Clusters that were started with the same flags have the same.</param>
/// <param name="Timelines">Those that its members write; null if a member that was not asked may write one.</param>
internal sealed record BackupOwner(ulong? ClusterId, IReadOnlyList<string>? Timelines)
{
    public static async Task<BackupOwner> ReadAsync(NetcdClientOptions options, IReadOnlyList<ExaminedMember> members)
    {
        var timelines = members.Select(static member => member.Probe?.Netcd?.BackupHistory).OfType<string>().Distinct().ToList();
        var isKnown = timelines is [_, ..] || members.All(static member => member.Probe is { IsProgramKnown: true });
        return new BackupOwner(await ReadClusterIdAsync(options), isKnown ? timelines : null);
    }

    /// <summary>Finds nothing if the span is this cluster's. The members know nothing of an agent's timeline.</summary>
    public IEnumerable<Finding> Check(ArchiveSpan span)
    {
        var chain = span.Chain;
        var isOwn = !span.IsByAgent && Timelines is { } own ? own.Contains(chain.TimelineId)
            : ClusterId is { } id ? id == chain.Cluster
            : (bool?)null;
        var backup = $"The backup at --backup-url, history {chain.TimelineId} of cluster {chain.Cluster:x},";
        return isOwn switch
        {
            true => [],
            false =>
            [
                new(
                    FindingLevel.Fault, $"{backup} is not this cluster's",
                    "Give the --backup-url of this cluster's members or agent. A restored cluster has none until its first base is saved."),
            ],
            null => [new(FindingLevel.Warning, $"{backup} may be another cluster's", "No member has reported the cluster's ID.")],
        };
    }

    private static async Task<ulong?> ReadClusterIdAsync(NetcdClientOptions options)
    {
        try
        {
            return (await V3Probe.SendAsync(options, static (client, stop) => client.Maintenance.StatusAsync(stop)))?.Header.ClusterId;
        }
        catch (NetcdV3Exception)
        {
            return null; // The checks of v3 report that.
        }
    }
}
