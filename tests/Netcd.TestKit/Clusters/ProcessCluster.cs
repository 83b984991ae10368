using System.Net;
using System.Text.Json.Nodes;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.TestKit.Clusters;

/// <summary>A cluster of real processes, each with its own directory and ports. Uses the loopback address by default.</summary>
public sealed class ProcessCluster : IDisposable, IAsyncDisposable
{
    // The servers' defaults. Shorter values cause repeated elections on a busy two-core machine.
    private const int HeartbeatMs = 100;
    private const int ElectionMs = 1000;

    /// <summary>NETCD_E2E_LOGS names a directory in which the members' logs are saved.</summary>
    private static readonly string? LogDirectory = Environment.GetEnvironmentVariable("NETCD_E2E_LOGS");

    private readonly TemporaryDirectory _directory = new();
    private readonly List<ProcessMember> _members = [];
    private readonly List<ProcessMember> _removed = [];
    private readonly ProcessClusterOptions _options;
    private int _lastNumber;

    private ProcessCluster(ProcessClusterOptions options)
    {
        _options = options;
        Network = options.HasCuttableLinks || options.Latency > TimeSpan.Zero ? new(this) { Latency = options.Latency } : null;
        Assert.True(Network is null || options.Namespaces is null, "Relays cannot reach members in network namespaces.");
        Assert.True(options.MountDisk is null || options.DataDirectoryOf is null, "The data would not be on the members' disks.");
        Certificates = options.CertificatesBy is { } netcdctl ? new ClusterCertificates(netcdctl, _directory.Child("certs")) : null;
        Backup = options.BackupUrl is { } url
            ? ClusterBackup.Create(url.Contains("://", StringComparison.Ordinal) ? url : _directory.Child(url), _directory.Child("key"))
            : null;
    }

    /// <summary>A temporary directory that ends with the cluster. By default it has each member's data, under its name.</summary>
    public string Folder => _directory.Path;

    /// <inheritdoc cref="ProcessClusterOptions.CertificatesBy"/>
    public ClusterCertificates? Certificates { get; }

    /// <inheritdoc cref="ProcessClusterOptions.BackupUrl"/>
    public ClusterBackup? Backup { get; }

    /// <summary>The links between members; null unless they can be cut.</summary>
    public ClusterNetwork? Network { get; }

    /// <summary>The members that have not been removed, oldest first.</summary>
    public IReadOnlyList<ProcessMember> Members
    {
        get
        {
            lock (_members)
            {
                return [.. _members];
            }
        }
    }

    public IReadOnlyList<ProcessMember> Reachable => [.. Members.Where(member => member.IsReachable)];

    public IReadOnlyList<Uri> ClientUris => [.. Members.Select(static member => new Uri(member.Options.ClientUrl))];

    /// <summary>Sets up a new cluster, and launches no member.</summary>
    public static ProcessCluster Create(ProcessClusterOptions options)
    {
        var cluster = new ProcessCluster(options);
        try
        {
            cluster.Introduce([.. options.Programs.Select(cluster.CreateMember)]);
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>Starts a new cluster and waits until every member is healthy.</summary>
    public static async Task<ProcessCluster> StartAsync(ProcessClusterOptions options)
    {
        var cluster = Create(options);
        try
        {
            await cluster.LaunchAsync();
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    /// <summary>Restarts the members of an existing cluster from their data and waits until all are healthy.</summary>
    public static Task<ProcessCluster> RestartAsync(ServerProgram program, IReadOnlyList<ServerOptions> members)
    {
        var next = 0;
        return StartAsync(ProcessClusterOptions.Of(program, members.Count) with
        {
            Configure = options =>
                next < members.Count ? members[next++] with { HeartbeatMs = HeartbeatMs, ElectionMs = ElectionMs } : options,
        });
    }

    /// <summary>Stops members at one instant, and drops what their disks have not synced.</summary>
    public static async Task CutPowerAsync(IReadOnlyList<ProcessMember> members)
    {
        var running = members.Where(static member => member.ProcessId is not null).ToList();
        running.ForEach(static member => member.Pause());
        await Task.WhenAll(running.Select(static member => member.KillAsync()));
        foreach (var member in members)
        {
            (member.Disk ?? throw new InvalidOperationException($"{member.Name} has no disk of its own.")).CutPower();
        }
    }

    /// <summary>Starts the members of a cluster from <see cref="Create"/>, and waits until every one is healthy.</summary>
    public async Task LaunchAsync()
    {
        _members.ForEach(static member => member.Launch());
        await WaitUntilHealthyAsync(_options.StartDeadline);
        await (_options.HasUsers ? _members[0].EnableAuthAsync(_options.AppPrefixes) : Task.CompletedTask);
    }

    /// <summary>Waits until every member knows the client URLs of all.</summary>
    public Task WaitUntilPublishedAsync() => Task.WhenAll(Members.Select(member => Poll.UntilAsync(
        $"{member.Name} knows all client URLs",
        async () => (await member.TryReadAsync("/v2/members"))?["members"]?.AsArray() is { } all
            && all.All(static other => other?["clientURLs"] is JsonArray { Count: > 0 }) ? all : null,
        LogTails)));

    /// <summary>Waits until every member serves quorum reads and knows the cluster version.</summary>
    public Task WaitUntilHealthyAsync() => WaitUntilHealthyAsync(Poll.Deadline);

    /// <summary>Waits until every member is healthy, with the given deadline for each.</summary>
    public async Task WaitUntilHealthyAsync(TimeSpan deadline)
    {
        foreach (var member in Members)
        {
            await Poll.UntilAsync($"{member.Name} knows the version", () => VersionAsync(member), explain: LogTails, deadline);
            await member.WaitUntilHealthyAsync(deadline);
        }
    }

    /// <summary>Waits until all reachable members agree on a reachable leader.</summary>
    public Task<ProcessMember> LeaderAsync() =>
        Poll.UntilAsync("all members agree on a leader", TryFindLeaderAsync, explain: LogTails);

    /// <summary>All reachable members but the leader.</summary>
    public async Task<IReadOnlyList<ProcessMember>> FollowersAsync()
    {
        var leader = await LeaderAsync();
        return [.. Reachable.Where(member => member != leader)];
    }

    /// <summary>Pauses the current leader, repeatedly, until the given member is elected.</summary>
    public async Task MakeLeaderAsync(ProcessMember wanted)
    {
        for (var leader = await LeaderAsync(); leader != wanted; leader = await LeaderAsync())
        {
            leader.Pause();
            await LeaderAsync();
            leader.Resume();
        }
    }

    /// <summary>Adds a member through a running one and starts it with an empty directory.</summary>
    public async Task<ProcessMember> AddAsync(ServerProgram program)
    {
        var member = CreateMember(program);
        await AddAsync(member, Poll.Deadline);
        return member;
    }

    /// <summary>Starts a member that has been created and added.</summary>
    public void Join(ProcessMember member)
    {
        member.Options = member.Options with { InitialCluster = null, JoinsExisting = true };
        Introduce([member]);
        member.Launch();
    }

    /// <summary>Adds a removed member again, with the same name and URLs and an empty data directory.</summary>
    public async Task AddAgainAsync(ProcessMember removed, TimeSpan deadline)
    {
        TrackAgain(removed);
        await AddAsync(removed, deadline);
    }

    /// <summary>Wipes a removed member, and tracks it as part of the cluster again.</summary>
    public void TrackAgain(ProcessMember removed)
    {
        removed.Wipe();
        lock (_members)
        {
            _removed.Remove(removed);
            _members.Add(removed);
        }
    }

    /// <summary>Removes a member through another one. The removed process is left to exit by itself.</summary>
    public Task RemoveAsync(ProcessMember member) => RemoveAsync(member, Poll.Deadline);

    /// <summary>Removes a member, with the given deadline for the change to commit.</summary>
    public async Task RemoveAsync(ProcessMember member, TimeSpan deadline)
    {
        var response = await ChangeAsync(
            $"{member.Name} is removed",
            through: () => Reachable.First(other => other != member),
            RawRequest.Create("DELETE", $"/v2/members/{member.Id}", headers: [], body: null),
            deadline);
        Assert.True(response.Status is 204 or 410, response.Body); // 410: an earlier attempt succeeded, but its response was lost.
        Forget(member);
    }

    /// <summary>Stops tracking a member as part of the cluster.</summary>
    public void Forget(ProcessMember member)
    {
        lock (_members)
        {
            _members.Remove(member);
            _removed.Add(member);
        }
    }

    /// <summary>Allocates a name, ports and a directory for a new member and tracks it. Does not start it.</summary>
    public ProcessMember CreateMember(ServerProgram program)
    {
        var name = $"n{++_lastNumber}";
        var calls = _options.FaultyCalls | (_options.SyncDelay > TimeSpan.Zero ? DiskCalls.Syncs : DiskCalls.None);
        var faults = calls == DiskCalls.None ? null : new DiskFaults(_directory.Child($"{name}.rule"), calls, _options.SyncDelay);
        var disk = _options.MountDisk?.Invoke(program);
        var options = _options.Configure(new ServerOptions
        {
            Name = name,
            DataDir = _options.DataDirectoryOf?.Invoke(name) ?? disk?.Child("data") ?? _directory.Child(name),
            Address = _options.Namespaces?.AddressOf(name) ?? IPAddress.Loopback,
            Launcher = [.. _options.Namespaces?.LauncherOf(name) ?? [], .. faults?.Launcher ?? []],
            HeartbeatMs = HeartbeatMs,
            ElectionMs = ElectionMs,
            SnapshotCount = _options.SnapshotCount,
            HasPeerTls = _options.HasPeerTls || Certificates is not null,
            SecureClientPort = _options.HasClientTls ? FreePorts.Take() : null,
            ClientTls = _options.ClientTls,
            Extra = _options.ExtraFlags,
        });
        options = options with { NetcdFlags = [.. Backup?.Flags ?? [], .. options.NetcdFlags] };
        var member = new ProcessMember(program, options) { UsesV2 = _options.UsesV2, Disk = disk, DiskFaults = faults };
        if (Network is not null)
        {
            member.Options = options with { AdvertisedPeerUrl = Network.Connect(member) };
        }

        lock (_members)
        {
            _members.Add(member);
        }

        return member;
    }

    /// <summary>Returns the last lines of every member's log, for failure messages.</summary>
    public string LogTails() => string.Concat(Members.Select(member => member.LogTail()));

    public void Dispose()
    {
        List<ProcessMember> all = [.. _members, .. _removed];
        all.ForEach(static member => member.Dispose());
        foreach (var member in all)
        {
            member.Disk?.Dispose();
            if (LogDirectory is not null)
            {
                Directory.CreateDirectory(LogDirectory);
                File.AppendAllText(Path.Combine(LogDirectory, $"{member.Name}.log"), member.Log);
            }
        }

        Network?.Dispose();
        _directory.Dispose();
    }

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    private static string PeerUrl(ProcessMember member) => member.Options.AdvertisedPeerUrl ?? member.Options.PeerUrl;

    private static string PeerUrlsJson(ProcessMember member) => $"{{\"peerURLs\":[\"{PeerUrl(member)}\"]}}";

    private static async Task<JsonNode?> VersionAsync(ProcessMember member) =>
        await member.TryReadAsync("/version") is { } version && $"{version["etcdcluster"]}" != "not_decided" ? version : null;

    private string InitialCluster() =>
        string.Join(',', Members.Select(member => $"{member.Name}={PeerUrl(member)}"));

    /// <summary>Gives new members the list of all, and their certificates.</summary>
    private void Introduce(List<ProcessMember> members)
    {
        members.ForEach(member => member.Options = member.Options with
        {
            InitialCluster = member.Options.InitialCluster ?? InitialCluster(),
        });
        Certificates?.Issue(members, InitialCluster());
    }

    private async Task AddAsync(ProcessMember member, TimeSpan deadline)
    {
        var response = await ChangeAsync(
            "a member is added",
            through: () => Reachable.First(other => other != member),
            RawRequest.Create("POST", "/v2/members", [("Content-Type", "application/json")], PeerUrlsJson(member)),
            deadline);
        Assert.True(response.Status is 201 or 409, response.Body);
        member.Id = response.Status == 409 // An earlier attempt succeeded, but its response was lost.
            ? await FindIdAsync(PeerUrl(member))
            : $"{JsonNode.Parse(response.Body)?["id"]}";
        Join(member);
    }

    private async Task<string> FindIdAsync(string peerUrl)
    {
        var members = await Poll.UntilAsync("the members are told", () => Reachable[0].TryReadAsync("/v2/members"), LogTails);
        return $"{members["members"]?.AsArray().Single(other => $"{other?["peerURLs"]?[0]}" == peerUrl)?["id"]}";
    }

    private async Task<ProcessMember?> TryFindLeaderAsync()
    {
        var members = Reachable;
        HashSet<string> leaderIds = [];
        foreach (var member in members)
        {
            if (await member.TryReadLeaderAsync() is { } id)
            {
                leaderIds.Add(id);
            }
        }

        return leaderIds.Count == 1 ? members.SingleOrDefault(member => member.Id == leaderIds.Single()) : null;
    }

    // Retries, because a change is rejected while another is pending or while members count as unhealthy (strict reconfiguration
    // check).
    private Task<RawResponse> ChangeAsync(string what, Func<ProcessMember> through, RawRequest request, TimeSpan deadline)
    {
        RawResponse? last = null;
        return Poll.UntilAsync(
            what,
            async () =>
            {
                last = await through().SendAsync(request);
                return last.Status < 500 ? last : null;
            },
            explain: () => $"{last}\n{LogTails()}",
            deadline);
    }
}
