using System.Text;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Server.Repair;

namespace Netcd.Ctl.Tools.Trial;

/// <summary><c>trial begin</c>: writes the learner's configuration file and adds the learner, unless that was done before.</summary>
internal static class BeginCommand
{
    private const string Costs =
        """
        While the learner is a member:
          - By default etcd allows one learner, so "kubeadm join --control-plane" fails, and so does a new Talos control plane node.
          - "etcdctl endpoint health --cluster" fails, as with any learner, and Talos refuses to upgrade a control plane node.
          - Patroni may switch to the learner, which refuses its requests. Set use_proxies: true in Patroni's etcd3 section first.
            Then restart Patroni, since a reload ignores that setting. List the etcd members under hosts, and do not use srv.
          - Kubespray stops at its health check of etcd, and Cluster API removes the learner, because it has no node.
          - While the learner is down, an upgrade of etcd does not raise the cluster version, and an old "kubeadm upgrade" fails.
          - etcd's own corruption checks skip the learner, and log a warning about that.
          - An etcd leader with an older patch release than the learner reports logs a warning about that every 4 s.
          - The learner asks each etcd member for a hash, for which that member may read its whole database.
            To ask only for stored hashes, add compare-computed-hashes: false to the learner's file.
          - etcd's compaction hash check never completes, so a restarted etcd member reads its whole database at each check.
          - If the etcd members have --max-learners, give the learner's file the same max-learners, or it misses a member that joins.
          - A new etcd member must list the learner in its --initial-cluster.
          - End the trial before you restore etcd from a snapshot, since a restored cluster does not have the learner.
          - etcd 3.6 keeps only 5,000 entries for a learner that is down. After more writes, the backup has a gap.
          - Do not run the learner with netcd.service, which stops etcd.service. The manual's trial.md has a unit for it.

        """;

    private static readonly TimeSpan AddWaitMax = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    public static async Task<int> RunAsync(Invocation call, TrialCluster cluster)
    {
        var (output, isDryRun) = (call.Console.Output, call.Flags.Switch("dry-run"));
        var settings = await LearnerSettings.OfAsync(call, cluster);
        var path = LearnerSettings.PathOf(call, "config-file");
        var learner = cluster.Learners.FirstOrDefault(member => member.Entry.PeerURLs.Contains(settings.Peer.Url));
        BeginChecks.CheckCluster(cluster);
        var promoter = await BeginChecks.FindPromoterAsync(cluster);
        if (learner is null)
        {
            BeginChecks.CheckUnused(cluster, settings);
        }
        else if (learner.Entry.Name.Length > 0 && learner.Name != settings.Name)
        {
            throw TrialCommands.Refusal($"the learner at {settings.Peer.Url} is called {learner.Name}, but --name is {settings.Name}");
        }

        BeginChecks.CheckPaths(settings);
        await BeginChecks.CheckCertificatesAsync(cluster, settings);
        BeginChecks.CheckBackup(call, settings);
        var (text, existing) = (settings.Format(cluster), Read(path));
        if (learner is null && existing is not null && existing != text)
        {
            throw TrialCommands.Error($"{path} exists, and has other settings. Give another --config-file");
        }

        Print($"Cluster {cluster.Id:x} is healthy: {string.Join(", ", cluster.Voters.Select(Describe))}.");
        if (learner is null)
        {
            output.Write(Costs.ReplaceLineEndings("\n"));
        }

        if (existing is not null)
        {
            Print(existing == text ? $"{path} is up to date." : $"{path} has other settings than these flags, and is left as it is.");
        }
        else if (isDryRun)
        {
            Print($"Would write {path}:");
            Array.ForEach(text.TrimEnd().Split('\n'), line => Print($"  {line}"));
        }
        else
        {
            Write(path, text);
            Print($"Wrote {path}.{(learner?.Probe is null ? "" : " The running learner was started with another file.")}");
        }

        await output.FlushAsync();
        if (learner is not null)
        {
            Print($"The learner {learner.Id} at {settings.Peer.Url} is already a member.");
        }
        else if (isDryRun)
        {
            Print($"Would add a learner at {settings.Peer.Url}. Nothing was changed.");
        }
        else
        {
            var id = await AddAsync(call, cluster, settings.Peer.Url);
            Print($"Added the learner {id:x} at {settings.Peer.Url}.");
        }

        if (promoter is not null)
        {
            await output.FlushAsync();
            call.Console.Errors.WriteLine($"{promoter} \"netcdctl trial end --peer-url {settings.Peer.Url}\" removes the learner.");
        }
        else if (!isDryRun && learner?.Probe is null)
        {
            Print($"Start it with: netcd --config-file {DamageAdvice.Quote(path)}");
        }

        return ExitCode.Success;

        void Print(string line) => output.WriteLine(SingleLine.Escape(line));
    }

    private static string Describe(TrialMember voter) => $"{voter.Name} (etcd {voter.Probe?.Version.Server})";

    private static async Task<ulong> AddAsync(Invocation call, TrialCluster cluster, string peerUrl)
    {
        var startedAt = call.Clock.GetTimestamp();
        while (true)
        {
            try
            {
                return (await cluster.Client.Members.AddAsync(new MemberAddRequest { PeerURLs = { peerUrl }, IsLearner = true })).Member.ID;
            }
            catch (NetcdV3Exception refused) when (IsTemporary(refused) && call.Clock.GetElapsedTime(startedAt) < AddWaitMax)
            {
                await Task.Delay(RetryInterval, call.Clock);
            }
        }
    }

    /// <summary>
    /// etcd adds no member until all voters have been connected for 5 s. It derives the ID from the peer URL and the current second, and
    /// responds "member not found" if that is the ID of a removed member.
    /// </summary>
    private static bool IsTemporary(NetcdV3Exception refusal) =>
        refusal.Message.Contains("unhealthy cluster", StringComparison.Ordinal)
        || refusal.Message.Contains("member not found", StringComparison.Ordinal);

    private static string? Read(string path)
    {
        try
        {
            return Path.Exists(path) ? File.ReadAllText(path) : null;
        }
        catch (Exception problem) when (OutputFile.IsFailure(problem))
        {
            throw TrialCommands.Error($"--config-file cannot be read: {problem.Message.TrimEnd('.')}");
        }
    }

    private static void Write(string path, string text)
    {
        try
        {
            using var file = OutputFile.Create(path);
            file.Stream.Write(Encoding.UTF8.GetBytes(text));
            file.Stream.Flush();
            file.Commit();
        }
        catch (Exception problem) when (OutputFile.IsFailure(problem))
        {
            throw TrialCommands.Error($"--config-file cannot be written, so no learner was added: {problem.Message.TrimEnd('.')}");
        }
    }
}
