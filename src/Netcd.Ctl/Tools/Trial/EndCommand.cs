using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Trial;

/// <summary><c>trial end</c>: removes the learner, once its backup has the writes so far. It never removes a voter.</summary>
internal static class EndCommand
{
    private static readonly TimeSpan BackupWaitMax = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(300);

    public static async Task<int> RunAsync(Invocation call, TrialCluster cluster)
    {
        if (await FindLearnerAsync(call, cluster) is not { } learner)
        {
            Print($"The cluster has no learner {call.Flags.Text("name")}, so there is no trial to end.");
            return ExitCode.Success;
        }

        if (call.Flags.Switch("dry-run"))
        {
            Print($"Would remove the learner {learner.Id} at {learner.Entry.PeerURLs[0]}. Nothing was changed.");
            return ExitCode.Success;
        }

        var hasAllWrites = await WaitForBackupAsync(call, cluster, learner);
        await cluster.Client.Members.RemoveAsync(new MemberRemoveRequest { ID = learner.Entry.ID });
        Print($"Removed the learner {learner.Id} at {learner.Entry.PeerURLs[0]}. If it is running, it exits by itself.");
        Print(hasAllWrites
            ? "Its backup contains all writes from before this command, and gets no later ones."
            : "Its backup may lack the last writes. \"netcdctl archive list\" shows what can be restored.");
        return ExitCode.Success;

        void Print(string line) => call.Console.Output.WriteLine(SingleLine.Escape(line));
    }

    /// <summary>Finds it by its name or, before its first start, by its peer URL. Any other learner may be a joining etcd.</summary>
    private static async Task<TrialMember?> FindLearnerAsync(Invocation call, TrialCluster cluster)
    {
        var name = call.Flags.Text("name");
        cluster.RequireNoVoter(name);
        if (cluster.Learners.FirstOrDefault(member => member.Entry.Name == name) is { } named)
        {
            return named is { Probe.IsProgramKnown: true, IsNetcd: false }
                ? throw TrialCommands.Refusal($"the learner {name} is no netcd")
                : named;
        }

        if (cluster.Learners is not [var other, ..])
        {
            return null;
        }

        var url = await LearnerSettings.FindPeerUrlAsync(call, cluster);
        return cluster.Learners.FirstOrDefault(learner => learner.Entry.Name.Length == 0 && learner.Entry.PeerURLs.Contains(url))
            ?? throw TrialCommands.Refusal(
                $"the cluster has no learner {name}, but the learner {other.Name} at {other.Entry.PeerURLs[0]}. "
                + "If that is the trial's, give "
                + (other.Entry.Name.Length > 0 ? $"--name {other.Name}" : $"--peer-url {other.Entry.PeerURLs[0]}"));
    }

    /// <summary>Waits until the learner has the present revision, and the backup lacks only writes that the learner got later.</summary>
    private static async Task<bool> WaitForBackupAsync(Invocation call, TrialCluster cluster, TrialMember learner)
    {
        var revision = cluster.Voters.Max(static voter => voter.Probe?.Metrics.Revision);
        var startedAt = call.Clock.GetTimestamp();
        long? caughtUpAt = null;
        while (learner.Probe?.Metrics is { IsBackupWriter: not null } && call.Clock.GetElapsedTime(startedAt) < BackupWaitMax)
        {
            await Task.Delay(PollInterval, call.Clock);
            var waited = caughtUpAt is { } since ? call.Clock.GetElapsedTime(since) : TimeSpan.Zero;
            learner = await TrialMember.ProbeAsync(cluster.GuestOptions, learner.Entry);
            if (learner.Probe?.Metrics is { BackupAgeSeconds: not null } metrics && metrics.BackupLagSeconds < waited.TotalSeconds)
            {
                return true;
            }

            if (caughtUpAt is null && learner.Probe?.Metrics.Revision >= revision)
            {
                caughtUpAt = call.Clock.GetTimestamp();
            }
        }

        return false;
    }
}
