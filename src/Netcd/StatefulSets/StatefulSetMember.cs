using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Host.Ports;
using Netcd.Rejoining;
using Netcd.Server;
using Netcd.Server.Options;
using Netcd.Server.Startup.Pods;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.StatefulSets;

/// <summary>Implements <c>--statefulset</c>: what a pod does before its member starts, while it runs, and after it was removed.</summary>
internal sealed class StatefulSetMember(StatefulSetPod pod, NetcdSettings settings, ILoggerFactory loggers) : IDisposable
{
    private readonly KubernetesApi _kubernetes = KubernetesApi.InPod(pod.Set);
    private readonly ILogger _logger = loggers.CreateLogger("etcdserver");
    private readonly PhysicalFileSystem _files = new();
    private CancellationTokenSource? _plainPeers;
    private ClusterInquiry? _inquiry;
    private Siblings? _siblings;

    /// <inheritdoc cref="PortServer.AcceptsPlainPeersUntil"/>
    public CancellationToken AcceptsPlainPeersUntil => _plainPeers?.Token ?? CancellationToken.None;

    /// <summary>Waits until the pod has a place in a cluster, and returns the options to start with.</summary>
    /// <param name="options">The options that the flags give.</param>
    /// <param name="tls">How to dial peer ports and client ports.</param>
    /// <param name="login">The credentials of root; null for none.</param>
    /// <param name="createServer">Serves the peer port meanwhile. That is closed afterwards.</param>
    public async Task<MemberOptions> PlaceAsync(
        MemberOptions options, (IPeerTls Peers, IPeerTls Clients) tls, LoginFile? login, Func<PortServer> createServer)
    {
        _inquiry = new ClusterInquiry(options.ElectionTimeout, TimeProvider.System, loggers, tls.Peers);
        _siblings = new Siblings(_inquiry, tls.Clients, login, options, _files, _logger);
        var volume = MemberOptionsFactory.MemberExists(settings) ? VolumeContent.Member
            : new OfflineDataDirectory(_files, options.Paths).IsEmpty() ? VolumeContent.Empty
            : VolumeContent.OldData;
        var start = new PodStart(pod, options, _files, TimeProvider.System, _logger) { Volume = volume };
        if (pod.HasTls && start.Stored?.Self?.PeerUrls.FirstOrDefault(StatefulSetPod.IsPlain) is { } plainUrl)
        {
            _plainPeers = new CancellationTokenSource();
            HostLog.AcceptsPlainPeers(_logger, plainUrl);
        }

        await using var waiting = await createServer().ServePeersAsync(new WaitingPodApi(pod, volume));
        var placed = await start.PlaceAsync(_kubernetes, _siblings, () =>
            PodRestore.FromBackup(options, settings.RestoreAt, settings.RestoresDeleted, _logger)
            ?? PodRestore.FromSnapshot(options, settings.RestoreSnapshot, _logger));
        return placed.JoinsExisting ? placed : placed with { InitialClusterToken = TakeToken(placed) };
    }

    /// <summary>Keeps the membership in line with the StatefulSet, until it is canceled.</summary>
    public Task RunAsync(Member member, CancellationToken stop)
    {
        var siblings = _siblings ?? throw new InvalidOperationException("The pod has no place yet.");
        var urls = new PeerUrlUpdater(pod, member, siblings, _logger) { RefusePlainPeers = () => _plainPeers?.Cancel() };
        return Task.WhenAll(new ScaleDown(pod, member, _kubernetes, _logger).SweepAsync(stop), urls.RunAsync(stop));
    }

    /// <inheritdoc cref="ScaleDown.LeaveIfUnwantedAsync"/>
    public Task LeaveIfUnwantedAsync(Member member) => new ScaleDown(pod, member, _kubernetes, _logger).LeaveIfUnwantedAsync();

    /// <summary>Moves the data of a removed member aside, in place of what an earlier removal left.</summary>
    public void Retire()
    {
        var directory = new OfflineDataDirectory(_files, MemberOptionsFactory.Create(settings).Paths);
        var older = directory.ListMovedAside();
        foreach (var aside in directory.MoveAside(TimeProvider.System.GetUtcNow()))
        {
            HostLog.PodPutAside(_logger, aside);
        }

        foreach (var path in older)
        {
            Directory.Delete(path, recursive: true);
            HostLog.DeletedOlderAside(_logger, path);
        }
    }

    public void Dispose()
    {
        _inquiry?.Dispose();
        _plainPeers?.Dispose();
    }

    /// <summary>
    /// Gives each bootstrap IDs of its own, so that a volume of an earlier cluster is refused. The file lets a first start that was
    /// interrupted go on with the same IDs.
    /// </summary>
    private string TakeToken(MemberOptions options)
    {
        var file = Path.Combine(options.DataDirectory, OfflineDataDirectory.TokenName);
        if (!MemberOptionsFactory.MemberExists(settings))
        {
            _files.CreateDirectory(options.DataDirectory);
            File.WriteAllText(file, RandomNumberGenerator.GetHexString(stringLength: 32));
        }

        return File.Exists(file) ? File.ReadAllText(file) : options.InitialClusterToken;
    }
}
