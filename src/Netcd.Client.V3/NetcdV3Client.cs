using System.ComponentModel;
using System.Runtime.CompilerServices;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3.Auth;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Leases;
using Netcd.Client.V3.Maintenance;
using Netcd.Client.V3.Members;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Namespaces;
using Netcd.Client.V3.Transactions;
using Netcd.Client.V3.Watching;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.V3;

/// <summary>A client of the v3 API of netcd and etcd. It is thread-safe, and connects at its first request.</summary>
/// <remarks>Beside <see cref="INetcdV3Client"/>, it has one property per service that takes the protocol's messages.</remarks>
public sealed class NetcdV3Client : INetcdV3Client, INetcdV3Admin, IDisposable
{
    private readonly FailoverInvoker _invoker;
    private readonly TtlLeases _ttlLeases;

    /// <summary>A member without a leader refuses these requests at once, so that even a write can fail over.</summary>
    private readonly V3KeysClient _keys;

    /// <summary>Creates a client from a connection string, as <see cref="NetcdV3ClientSettings.Parse"/> describes it.</summary>
    /// <inheritdoc cref="NetcdV3ClientSettings.ToOptions" path="/exception"/>
    public NetcdV3Client(string connectionString)
        : this(NetcdV3ClientOptions.Parse(connectionString))
    {
    }

    /// <summary>Creates a client.</summary>
    /// <exception cref="ArgumentException">There is no endpoint, one has an unknown scheme, or an interval is invalid.</exception>
    public NetcdV3Client(NetcdV3ClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        if (options.AutoSyncInterval is { TotalSeconds: < 1 } or { TotalDays: > 1 })
        {
            throw new ArgumentException("AutoSyncInterval must be from a second to a day, or null for fixed endpoints.", nameof(options));
        }

        ProbeTiming.Validate(options.HealthCheckInterval, nameof(options));
        Options = options;
        _invoker = new FailoverInvoker(options);
        _keys = new V3KeysClient(_invoker, requiresLeader: true);
        Keys = new V3KeysClient(_invoker, requiresLeader: false);
        Leases = new V3LeasesClient(_invoker);
        Members = new V3MembersClient(_invoker);
        Maintenance = new V3MaintenanceClient(_invoker);
        Auth = new V3AuthClient(_invoker);
        _ttlLeases = new TtlLeases(Leases, options.Time);
        if (options.AutoSyncInterval is { } interval)
        {
            _ = EndpointSync.RunAsync(_invoker, Members, interval);
        }
    }

    /// <summary>The options that the client was created with.</summary>
    public NetcdV3ClientOptions Options { get; }

    /// <summary>The endpoints in failover order. They change only with <see cref="NetcdV3ClientOptions.AutoSyncInterval"/>.</summary>
    public IReadOnlyList<Uri> Endpoints => _invoker.Endpoints.Urls;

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

    IV3LeasesClient INetcdV3Admin.Leases => Leases;

    IV3MembersClient INetcdV3Admin.Members => Members;

    IV3MaintenanceClient INetcdV3Admin.Maintenance => Maintenance;

    IV3AuthClient INetcdV3Admin.Auth => Auth;

    /// <inheritdoc/>
    public async Task<V3Entry?> GetAsync(V3Bytes key, CancellationToken cancellationToken = default) =>
        await _keys.RangeAsync(new RangeRequest { Key = key.Bytes }, cancellationToken).ConfigureAwait(false) is { Kvs: [var found] }
            ? V3Entry.Of(found)
            : null;

    /// <inheritdoc/>
    public async Task<V3Listing> ListAsync(V3KeyRange range, V3RangeOptions? options = null, CancellationToken cancellationToken = default)
    {
        var (revision, entries) = (0L, new List<V3Entry>());
        await foreach (var page in PagesOf(range, options ?? new(), cancellationToken).ConfigureAwait(false))
        {
            revision = page.Header.Revision;
            entries.AddRange(page.Kvs.Select(V3Entry.Of));
        }

        return new V3Listing(revision, entries);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<V3Entry> RangeAsync(
        V3KeyRange range, V3RangeOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await foreach (var page in PagesOf(range, options ?? new(), cancellationToken).ConfigureAwait(false))
        {
            foreach (var stored in page.Kvs)
            {
                yield return V3Entry.Of(stored);
            }
        }
    }

    /// <inheritdoc/>
    public async Task<long> PutAsync(V3Bytes key, V3Bytes value, long leaseId = 0, CancellationToken cancellationToken = default)
    {
        var request = new PutRequest { Key = key.Bytes, Value = value.Bytes, Lease = leaseId };
        return (await _keys.PutAsync(request, cancellationToken).ConfigureAwait(false)).Header.Revision;
    }

    /// <inheritdoc cref="INetcdV3Client.ListAsync(string, V3RangeOptions, CancellationToken)"/>
    [Obsolete(CompilerWarnings.OneKey, DiagnosticId = CompilerWarnings.OneKeyId), EditorBrowsable(EditorBrowsableState.Never)]
    public Task<V3Listing> ListAsync(string range, V3RangeOptions? options = null, CancellationToken cancellationToken = default) =>
        ListAsync(V3KeyRange.Of(range), options, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.RangeAsync(string, V3RangeOptions, CancellationToken)"/>
    [Obsolete(CompilerWarnings.OneKey, DiagnosticId = CompilerWarnings.OneKeyId), EditorBrowsable(EditorBrowsableState.Never)]
    public IAsyncEnumerable<V3Entry> RangeAsync(
        string range, V3RangeOptions? options = null, CancellationToken cancellationToken = default) =>
        RangeAsync(V3KeyRange.Of(range), options, cancellationToken);

    /// <inheritdoc cref="INetcdV3Client.PutAsync(V3Bytes, V3Bytes, int, CancellationToken)"/>
    [Obsolete(CompilerWarnings.NoTtl, DiagnosticId = CompilerWarnings.NoTtlId), EditorBrowsable(EditorBrowsableState.Never)]
    public Task<long> PutAsync(V3Bytes key, V3Bytes value, int number, CancellationToken cancellationToken = default) =>
        PutAsync(key, value, leaseId: number, cancellationToken);

    /// <inheritdoc/>
    public async Task<long> PutWithTtlAsync(V3Bytes key, V3Bytes value, TimeSpan ttl, CancellationToken cancellationToken = default)
    {
        try
        {
            return await PutOnceAsync().ConfigureAwait(false);
        }
        catch (NetcdV3Exception failure) when (failure.Message == V3Errors.LeaseNotFound)
        {
            _ttlLeases.Clear();
            return await PutOnceAsync().ConfigureAwait(false);
        }

        async Task<long> PutOnceAsync()
        {
            var lease = await _ttlLeases.TakeAsync(ttl, cancellationToken).ConfigureAwait(false);
            return await PutAsync(key, value, lease, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async Task<long> DeleteAsync(V3KeyRange range, CancellationToken cancellationToken = default) =>
        (await _keys.DeleteAsync(new() { Key = range.Key, RangeEnd = range.End }, cancellationToken).ConfigureAwait(false)).Deleted;

    /// <inheritdoc/>
    public async Task<V3TransactionResult> CommitAsync(V3Transaction transaction, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(transaction);
        var response = await _keys.TxnAsync(transaction.ToRequest(), cancellationToken).ConfigureAwait(false);
        return V3TransactionResult.Of(response, response.Header.Revision);
    }

    /// <inheritdoc/>
    public IAsyncEnumerable<V3WatchBatch> WatchAsync(
        V3KeyRange range, V3WatchOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new();
        if (options.StartRevision < 0)
        {
            return RefuseAsync(options);
        }

        var request = new WatchCreateRequest
        {
            Key = range.Key,
            RangeEnd = range.End,
            StartRevision = options.StartRevision,
            PrevKv = options.IncludePrevious,
            ProgressNotify = true, // Keeps the resume revision of an idle watch ahead of compactions.
        };
        var watch = new ResumingWatch(_invoker, request)
        {
            ReadRevision = options.ContinuesRead ? options.StartRevision - 1 : 0,
            ReportsInterruptions = options.ReportsInterruptions,
        };
        return watch.SelectAsync(
            static (position, response) => new V3WatchBatch(
                position.NextRevision - 1, response.Events.Count == 0 ? [] : (V3Change[])[.. response.Events.Select(V3Change.Of)])
            {
                IsInterruption = response.Canceled,
            },
            cancellationToken);
    }

    /// <summary>Throws at the enumeration, where callers handle all other failures of a watch.</summary>
    private static async IAsyncEnumerable<V3WatchBatch> RefuseAsync(V3WatchOptions options)
    {
        await Task.CompletedTask.ConfigureAwait(false);
        ArgumentOutOfRangeException.ThrowIfNegative(options.StartRevision);
        yield break;
    }

    /// <summary>Defines a watch with the protocol's messages. It starts when it is enumerated.</summary>
    public ResumingWatch Watch(WatchCreateRequest request) => new(_invoker, request);

    /// <inheritdoc/>
    public async Task<long> GrantLeaseAsync(TimeSpan ttl, CancellationToken cancellationToken = default) =>
        (await Leases.GrantAsync(ttl, cancellationToken).ConfigureAwait(false)).Response.ID;

    /// <inheritdoc/>
    public async Task<ILeaseSession> OpenSessionAsync(TimeSpan ttl, CancellationToken cancellationToken = default) =>
        await Leases.OpenSessionAsync(ttl, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task<IV3Lock> LockAsync(string name, V3LockOptions? options = null, CancellationToken cancellationToken = default) =>
        await CampaignAsync(name, value: default, options, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task<IV3Lock?> TryLockAsync(string name, V3LockOptions? options = null, CancellationToken cancellationToken = default) =>
        await LeaseKeyHolder.AcquireAsync(this, name, value: default, options, waits: false, cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    public async Task<IV3Leadership> CampaignAsync(
        string name, V3Bytes value, V3LockOptions? options = null, CancellationToken cancellationToken = default) =>
        (await LeaseKeyHolder.AcquireAsync(this, name, value, options, waits: true, cancellationToken).ConfigureAwait(false))!;

    /// <inheritdoc/>
    public async Task<V3Leader?> GetLeaderAsync(string name, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return V3Leader.Of(await QueueOf(name).ReadFirstAsync(cancellationToken).ConfigureAwait(false));
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<V3Leader?> ObserveLeaderAsync(
        string name, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        (bool IsFirst, V3Leader? Leader) last = (true, null);
        await foreach (var found in QueueOf(name).ObserveAsync(cancellationToken).ConfigureAwait(false))
        {
            var leader = V3Leader.Of(found);
            if (last.IsFirst || leader != last.Leader)
            {
                last = (false, leader);
                yield return leader;
            }
        }
    }

    Task<CompactionResponse> INetcdV3Admin.CompactAsync(CompactionRequest request, CancellationToken cancellationToken) =>
        Keys.CompactAsync(request, cancellationToken);

    /// <summary>Logs in now instead of at the first request. Does nothing if the options name no user.</summary>
    public Task LoginAsync(CancellationToken cancellationToken = default) =>
        Options.UserName is null ? Task.CompletedTask : _invoker.LoginAsync(cancellationToken);

    /// <summary>Closes all connections. Requests and watches in progress fail; sessions are lost, and their leases expire.</summary>
    public void Dispose() => _invoker.Dispose();

    /// <summary>Returns what starts a call on the present connection, with the present token. Nothing repeats or resumes it.</summary>
    /// <remarks>A member without a leader refuses or ends that call.</remarks>
    internal Task<(CallInvoker Calls, CallOptions Options)> OpenRawAsync(CancellationToken lifetime) => _invoker.InvokeAsync(
        "Raw", (attempt, _) => Task.FromResult((attempt.Channel.Streams, attempt.CreateOptions(lifetime))),
        RpcPolicy.Read with { RequiresLeader = true }, lifetime);

    /// <summary>Returns the clock of a client or of its namespace; the system's for any other implementation.</summary>
    internal static TimeProvider TimeOf(INetcdV3Client client) =>
        (NamespacedClient.RootOf(client) as NetcdV3Client)?.Options.Time ?? TimeProvider.System;

    internal ILogger Logger => _invoker.Logger;

    internal LeaseKeyQueue QueueOf(V3Bytes name) => new(_invoker, name);

    internal void ThrowIfDisposed() => ObjectDisposedException.ThrowIf(_invoker.Disposed.IsCancellationRequested, this);

    private IAsyncEnumerable<RangeResponse> PagesOf(V3KeyRange range, V3RangeOptions options, CancellationToken cancellationToken) =>
        _keys.RangePagesAsync(options.ToRequest(range), options.PageSize, cancellationToken);
}
