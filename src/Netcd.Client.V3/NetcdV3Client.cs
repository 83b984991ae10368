using Netcd.Client.V3.Auth;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Maintenance;
using Netcd.Client.V3.Members;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Watching;

namespace Netcd.Client.V3;

/// <summary>A client of the v3 API of netcd and etcd. It is thread-safe, and connects at its first request.</summary>
/// <remarks>
/// A failed request throws <see cref="NetcdV3Exception"/>. A canceled one throws <see cref="OperationCanceledException"/>, and may
/// still be applied.
/// </remarks>
public sealed class NetcdV3Client : IDisposable
{
    private readonly FailoverInvoker _invoker;

    /// <summary>Creates a client.</summary>
    /// <exception cref="ArgumentException">There is no endpoint, or one has an unknown scheme.</exception>
    public NetcdV3Client(NetcdV3ClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        Options = options;
        _invoker = new FailoverInvoker(options);
        Keys = new V3KeysClient(_invoker);
        Leases = new V3LeasesClient(_invoker);
        Members = new V3MembersClient(_invoker);
        Maintenance = new V3MaintenanceClient(_invoker);
        Auth = new V3AuthClient(_invoker);
    }

    /// <summary>The options that the client was created with.</summary>
    public NetcdV3ClientOptions Options { get; }

    /// <summary>Reads, writes, transactions and compaction.</summary>
    public V3KeysClient Keys { get; }

    /// <summary>Leases and their renewal.</summary>
    public V3LeasesClient Leases { get; }

    /// <summary>The membership of the cluster.</summary>
    public V3MembersClient Members { get; }

    /// <summary>Status, alarms, hashes, defragmentation and snapshots.</summary>
    public V3MaintenanceClient Maintenance { get; }

    /// <summary>Users, roles and permissions.</summary>
    public V3AuthClient Auth { get; }

    /// <summary>Defines a watch, which starts when it is enumerated.</summary>
    public ResumingWatch Watch(WatchCreateRequest request) => new(_invoker, request);

    /// <summary>Logs in now instead of at the first request. Does nothing if the options name no user.</summary>
    public Task LoginAsync(CancellationToken cancellationToken = default) =>
        Options.UserName is null ? Task.CompletedTask : _invoker.LoginAsync(cancellationToken);

    /// <summary>Creates a client with the same options for a single member. The caller disposes it.</summary>
    public NetcdV3Client ForEndpoint(Uri endpoint) => new(Options with { Endpoints = [endpoint] });

    /// <summary>Closes all connections, which fails the requests and watches in progress.</summary>
    public void Dispose() => _invoker.Dispose();
}
