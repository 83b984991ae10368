using Google.Protobuf;
using Netcd.AzureBlobs;
using Netcd.Client;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Diagnosis;
using Netcd.Raft;
using Netcd.S3;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>What must hold before a learner is added. Each check throws the reason why it does not.</summary>
internal static class BeginChecks
{
    private static readonly Version FirstWithLearners = new(3, 4);

    /// <summary>Each server of these keeps its address in a key, and their leader promotes every learner.</summary>
    private static readonly string[] PromotingInstallers = ["k3s", "rke2"];

    public static void CheckCluster(TrialCluster cluster)
    {
        var newest = ReportedVersion.Etcd3.MaxCluster;
        foreach (var voter in cluster.Voters)
        {
            var problem = voter switch
            {
                { Probe: null } => $"does not respond: {voter.Failure}. A trial needs all voters",
                { IsNetcd: true } => "is a netcd member, so the cluster needs no trial. For a backup, give that member --backup-url",
                { Release: { } release } when release < FirstWithLearners || ReportedVersion.ClusterVersionOf(release) > newest =>
                    $"runs etcd {release}. A trial needs etcd {FirstWithLearners} to {newest.ToString(2)}",
                { Probe: { IsHealthy: false } or { HasSpaceAlarm: true } } => "is not healthy. Run \"netcdctl doctor\" for the cause",
                _ => null,
            };
            if (problem is not null)
            {
                throw TrialCommands.Refusal($"member {voter.Name} {problem}");
            }
        }
    }

    /// <summary>Returns a warning if an installer manages the cluster that would give the learner a vote.</summary>
    public static async Task<string?> FindPromoterAsync(TrialCluster cluster)
    {
        foreach (var installer in PromotingInstallers)
        {
            var key = $"{installer}/apiaddresses";
            if ((await cluster.Client.Keys.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8(key), CountOnly = true })).Count > 0)
            {
                return $"Warning: the key {key} shows that {installer} manages this cluster. It promotes every learner, so netcd gets a "
                    + "vote once it has started. Unless you want that, do not start it.";
            }
        }

        return null;
    }

    /// <summary>Checks that the learner's name, URL and directory are unused.</summary>
    public static void CheckUnused(TrialCluster cluster, LearnerSettings settings)
    {
        if (cluster.Learners is [var other, ..])
        {
            throw TrialCommands.Refusal(
                $"member {other.Name} at {string.Join(',', other.Entry.PeerURLs)} is already a learner. A trial needs to be the only one");
        }

        var twin = cluster.Voters.FirstOrDefault(voter => voter.Name == settings.Name || voter.Entry.PeerURLs.Contains(settings.Peer.Url));
        if (twin is not null)
        {
            throw TrialCommands.Error($"the voter {twin.Name} has the learner's name or peer URL. Give another --name or --peer-url");
        }

        if (Directory.Exists(Path.Combine(settings.DataDir, "member")))
        {
            throw TrialCommands.Error($"{settings.DataDir} contains a member, as after an earlier trial. Give another --data-dir");
        }

        settings.Peer.CheckFree();
        settings.Client.CheckFree();
    }

    /// <summary>Checks that the learner can have its directories. It may run as another user, so permissions say nothing here.</summary>
    public static void CheckPaths(LearnerSettings settings)
    {
        RequireDirectory("data-dir", settings.DataDir);
        if (!Path.IsPathFullyQualified(settings.BackupUrl))
        {
            return;
        }

        RequireDirectory("backup-url", settings.BackupUrl);
        var relative = Path.GetRelativePath(settings.DataDir, settings.BackupUrl);
        if (!Path.IsPathRooted(relative) && relative.Split(Path.DirectorySeparatorChar)[0] != "..")
        {
            throw TrialCommands.Error("--backup-url is inside --data-dir, and would be lost with it. Give another --backup-url");
        }

        static void RequireDirectory(string flag, string path)
        {
            for (var part = path; part is not null; part = Path.GetDirectoryName(part))
            {
                if (File.Exists(part))
                {
                    throw TrialCommands.Error($"--{flag} needs a directory, but {part} is a file");
                }
            }
        }
    }

    /// <summary>Connects to each voter's peer URL as the learner will.</summary>
    public static async Task CheckCertificatesAsync(TrialCluster cluster, LearnerSettings settings)
    {
        settings.Client.Load(cluster.GuestOptions);
        var asPeer = settings.Peer.Load(cluster.GuestOptions) with { Proxy = null };
        foreach (var voter in cluster.Voters)
        {
            var url = new Uri(voter.Entry.PeerURLs[0]);
            if (url.Scheme != settings.Peer.Parsed.Scheme)
            {
                throw TrialCommands.Error($"--peer-url must begin with {url.Scheme}://, like that of member {voter.Name}");
            }

            try
            {
                using var client = new NetcdClient(asPeer with { Endpoints = [url] });
                await client.Statistics.GetVersionAsync();
            }
            catch (NetcdException problem)
            {
                var finding = await EndpointDiagnosis.ExplainAsync(asPeer, url, problem);
                throw TrialCommands.Refusal(
                    $"the learner could not connect to member {voter.Name}: {finding.Text}"
                    + (settings.Peer.HasTls ? ". Check --peer-ca-file, --peer-cert-file and --peer-key-file" : ""));
            }
        }
    }

    /// <summary>Lists the backup, which proves the URL, the key file and the credentials, but not the right to write.</summary>
    public static void CheckBackup(Invocation call, LearnerSettings settings)
    {
        try
        {
            using var store = ArchiveStore.Open(new ArchiveOptions(settings.BackupUrl)
            {
                KeyFile = settings.BackupKeyFile,
                OpenBucket = url => url.IsAzure ? new AzureObjectStore(url, call.Variable) : new S3ObjectStore(url, call.Variable),
            });
            store.ListBases();
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw TrialCommands.Error($"the backup at --backup-url cannot be read: {problem.Message.TrimEnd('.')}");
        }
    }
}
