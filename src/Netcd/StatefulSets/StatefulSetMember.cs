using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Host.Ports;
using Netcd.Rejoining;
using Netcd.Server;
using Netcd.Server.Options;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.StatefulSets;

/// <summary>Implements <c>--statefulset</c>: what a pod does before its member starts, while it runs, and after it was removed.</summary>
internal sealed class StatefulSetMember(StatefulSetPod pod, NetcdSettings settings, ILoggerFactory loggers)
{
    private readonly KubernetesApi _kubernetes = KubernetesApi.InPod(pod.Set);
    private readonly ILogger _logger = loggers.CreateLogger("etcdserver");
    private readonly PhysicalFileSystem _files = new();

    /// <summary>Waits until the pod has a place in a cluster, and returns the options to start with.</summary>
    /// <param name="options">The options that the flags give.</param>
    /// <param name="tls">How to dial peer ports and client ports.</param>
    /// <param name="login">The credentials of root; null for none.</param>
    /// <param name="ports">Serves the peer port meanwhile. It is closed afterwards.</param>
    public async Task<MemberOptions> PlaceAsync(
        MemberOptions options, (IPeerTls Peers, IPeerTls Clients) tls, LoginFile? login, PortServer ports)
    {
        using var inquiry = new ClusterInquiry(TimeProvider.System, loggers, tls.Peers);
        var siblings = new Siblings(inquiry, tls.Clients, login, options, _files, _logger);
        var placement = new MemberPlacement(pod, options, _kubernetes, siblings, TimeProvider.System, _logger)
        {
            IsEmpty = DirectoryOf(options).IsEmpty(),
            PrepareFounding = () => BackupFounding.Prepare(options, settings.RestoreAt, _logger),
        };
        var hasMember = MemberOptionsFactory.MemberExists(settings);
        await using var waiting = await ports.ServePeersAsync(new WaitingPodApi(pod, hasMember ? null : placement.IsEmpty));
        var placed = hasMember ? await placement.ResumeAsync(CancellationToken.None) : await placement.PlaceAsync(CancellationToken.None);
        return placed.JoinsExisting ? placed : placed with { InitialClusterToken = TakeToken(placed) };
    }

    public ScaleDown ScaleDownOf(Member member) => new(pod, member, _kubernetes, _logger);

    /// <summary>Moves the data of a removed member aside, in place of what an earlier removal left.</summary>
    public void Retire()
    {
        var directory = DirectoryOf(MemberOptionsFactory.Create(settings));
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

    /// <summary>
    /// Gives each founding IDs of its own, so that a volume of an earlier cluster is refused. The file lets a first start that was
    /// interrupted go on with the same IDs.
    /// </summary>
    private string TakeToken(MemberOptions options)
    {
        var file = Path.Combine(options.DataDirectory, "initial-cluster-token");
        if (!MemberOptionsFactory.MemberExists(settings))
        {
            _files.CreateDirectory(options.DataDirectory);
            File.WriteAllText(file, RandomNumberGenerator.GetHexString(stringLength: 32));
        }

        return File.Exists(file) ? File.ReadAllText(file) : options.InitialClusterToken;
    }

    private OfflineDataDirectory DirectoryOf(MemberOptions options) =>
        new(_files, new DataDirectoryOptions { Path = options.DataDirectory, WalPath = options.WalDirectory });
}
