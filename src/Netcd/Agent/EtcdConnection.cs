extern alias V3Client;

using System.Buffers;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Rejoining;
using V3Client::Netcd.Client.V3;
using V3Client::Netcd.Client.V3.Connections;
using V3Client::Netcd.Client.V3.Messages;

namespace Netcd.Agent;

/// <summary>The v3 client, held to one connection. If it could connect again, a restored etcd might answer without notice.</summary>
/// <remarks>
/// The client does TLS, logins and the small requests. The two streams pass it by: its watch would resume by itself, and make several
/// objects for each event. The watch asks for no fragments, since etcd measures a fragment again after each event that it adds.
/// </remarks>
internal sealed class EtcdConnection : IEtcdConnection
{
    private const long RevisionWithoutUsers = 1;

    /// <summary>A larger response of the watch is read from a snapshot instead.</summary>
    private const int MessageBytesMax = 64 * 1024 * 1024;

    private static readonly Marshaller<byte[]> Bytes = Marshallers.Create(
        static (message, context) => context.Complete(message), static context => context.PayloadAsReadOnlySequence().ToArray());

    private static readonly Method<byte[], byte[]> Watch = new(MethodType.DuplexStreaming, "etcdserverpb.Watch", "Watch", Bytes, Bytes);

    private static readonly Method<byte[], SnapshotResponse> Snapshot = new(
        MethodType.ServerStreaming, "etcdserverpb.Maintenance", "Snapshot", Bytes,
        Marshallers.Create<SnapshotResponse>(
            static (_, _) => throw new NotSupportedException(),
            static context => SnapshotResponse.Parser.ParseFrom(context.PayloadAsReadOnlySequence())));

    private static readonly Method<byte[], byte[]> Login = new(MethodType.Unary, "etcdserverpb.Auth", "Authenticate", Bytes, Bytes);

    private static readonly ByteString FirstKey = ByteString.CopyFrom(0);

    private readonly NetcdV3Client _client;
    private readonly Uri _member;
    private readonly CancellationTokenSource _broken = new();
    private volatile EtcdHttp? _http;
    private volatile NetcdV3Exception? _failure;
    private volatile bool _hasConnected;

    /// <param name="options">The options of a client with one endpoint.</param>
    /// <param name="token">A token to send instead of logging in; empty for none.</param>
    public EtcdConnection(NetcdV3ClientOptions options, string token)
    {
        _member = new Uri(EndpointHandler.AddressOf(options.Endpoints[0]));
        Endpoint = options.Endpoints[0].OriginalString;
        _client = new NetcdV3Client(options with
        {
            HealthCheckInterval = Timeout.InfiniteTimeSpan,
            Token = token.Length > 0 ? token : null,
            ResponseBytesMax = MessageBytesMax,
            ConfigureSockets = AllowOneConnection,
            OnTransientFailure = failure =>
            {
                _failure ??= failure;
                _broken.Cancel();
            },
        });
    }

    public string Endpoint { get; }

    public async Task<EtcdHeader> ReadAsync(CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = FirstKey, CountOnly = true };
        var header = (await CallAsync(token => _client.Keys.RangeAsync(request, token), cancellationToken)).Header;
        return new EtcdHeader(header.ClusterId, header.RaftTerm, header.Revision);
    }

    public async Task<EtcdStatus> ReadStatusAsync(CancellationToken cancellationToken)
    {
        var status = await CallAsync(_client.Maintenance.StatusAsync, cancellationToken);
        var usedBytes = status.DbSizeInUse > 0 ? status.DbSizeInUse : status.DbSize;
        return new EtcdStatus(Math.Max(status.RaftIndex, status.RaftAppliedIndex), status.DbSize, usedBytes);
    }

    /// <remarks>Every call that reads users is a log entry, and none shows a new password. The metric costs no entry.</remarks>
    public async Task<UsersVersion?> ReadUsersVersionAsync(UsersVersion? last, bool mayUseLog, CancellationToken cancellationToken)
    {
        if (await _http!.ReadAuthRevisionAsync(_member, cancellationToken) is { } revision) // A read has come first.
        {
            // Authentication needs a user, and turning it off raises the revision. So etcd is asked only while it has users in vain.
            // A refused login comes last, since etcd's usual alerts count it.
            var isEnabled = revision > RevisionWithoutUsers && (last == new UsersVersion(revision, IsEnabled: true) || (mayUseLog
                ? (await CallAsync(_client.Auth.StatusAsync, cancellationToken)).Enabled
                : await IsAuthEnabledAsync(cancellationToken)));
            return new UsersVersion(revision, isEnabled);
        }

        return mayUseLog && await CallAsync(_client.Auth.StatusAsync, cancellationToken) is var status
            ? new UsersVersion((long)status.AuthRevision, status.Enabled)
            : null;
    }

    public Task<bool?> HasV2KeysAsync(CancellationToken cancellationToken) =>
        _http!.HasV2KeysAsync(_member, cancellationToken); // A read has come first.

    public async Task<long> ReadGrantedTtlAsync(long lease, CancellationToken cancellationToken) =>
        (await CallAsync(token => _client.Leases.TimeToLiveAsync(new() { ID = lease }, token), cancellationToken)).GrantedTTL;

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> WatchAsync(
        long revision, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (calls, options) = await OpenStreamsAsync(cancellationToken);
        using var call = calls.AsyncDuplexStreamingCall(Watch, host: null, options);
        var request = new WatchRequest { CreateRequest = new() { Key = FirstKey, RangeEnd = FirstKey, StartRevision = revision } };
        await StepAsync(SendAsync(), cancellationToken);
        while (await StepAsync(call.ResponseStream.MoveNext(CancellationToken.None), cancellationToken))
        {
            yield return call.ResponseStream.Current;
        }

        async Task<bool> SendAsync()
        {
            await call.RequestStream.WriteAsync(request.ToByteArray(), CancellationToken.None);
            return true;
        }
    }

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadSnapshotAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var (calls, options) = await OpenStreamsAsync(cancellationToken);
        using var call = calls.AsyncServerStreamingCall(Snapshot, host: null, options, request: []);
        while (await StepAsync(call.ResponseStream.MoveNext(CancellationToken.None), cancellationToken))
        {
            yield return call.ResponseStream.Current.Blob.Memory;
        }
    }

    public void Dispose()
    {
        _client.Dispose();
        _http?.Dispose();
        _broken.Dispose();
    }

    /// <summary>Tries to log in as nobody. etcd refuses that before it proposes anything.</summary>
    private async Task<bool> IsAuthEnabledAsync(CancellationToken cancellationToken)
    {
        var (calls, options) = await OpenStreamsAsync(cancellationToken);
        using var call = calls.AsyncUnaryCall(Login, host: null, options, request: []);
        try
        {
            await call;
            return true;
        }
        catch (RpcException refusal) when (refusal.StatusCode is StatusCode.FailedPrecondition or StatusCode.InvalidArgument)
        {
            return refusal.Status.Detail != "etcdserver: authentication is not enabled";
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Explain(failure);
        }
    }

    /// <summary>Makes a read first, with which the client connects, and renews a token that has expired.</summary>
    private async Task<(CallInvoker, CallOptions)> OpenStreamsAsync(CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        return await _client.OpenRawAsync(cancellationToken);
    }

    private async Task<bool> StepAsync(Task<bool> step, CancellationToken cancellationToken)
    {
        try
        {
            return await step;
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw Explain(failure);
        }
    }

    private async Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _broken.Token);
        try
        {
            return await call(either.Token);
        }
        catch (OperationCanceledException) when (_failure is { } failure && !cancellationToken.IsCancellationRequested)
        {
            throw Explain(failure);
        }
        catch (NetcdV3Exception failure)
        {
            throw Explain(failure);
        }
    }

    private EtcdException Explain(RpcException failure)
    {
        var reason = failure.Status.DebugException?.GetBaseException().Message ?? failure.Status.Detail;
        return Explain(new NetcdV3Exception(failure.StatusCode, reason));
    }

    private EtcdException Explain(NetcdV3Exception failure)
    {
        var isRefusal = V3RejoinClient.IsDenied(failure)
            || failure.Message is "etcdserver: user name not found" or "auth: permission denied";
        var advice = isRefusal ? " (the agent needs the role root: give such a user with --user, or as the common name of --cert)" : "";
        return new EtcdException($"{Endpoint}: {failure.Message}{advice}")
        {
            IsRefusal = isRefusal,
            IsUnimplemented = failure.Status == StatusCode.Unimplemented,
            NeedsSnapshot = failure.Status == StatusCode.ResourceExhausted && failure.Message.Contains("message", StringComparison.Ordinal),
        };
    }

    private void AllowOneConnection(SocketsHttpHandler sockets)
    {
        var connect = sockets.ConnectCallback!; // The client always sets one.
        _http = new EtcdHttp(sockets);
        sockets.ConnectCallback = async (context, cancellationToken) =>
        {
            var stream = _hasConnected ? throw new IOException("the connection was closed") : await connect(context, cancellationToken);
            _hasConnected = true;
            return stream;
        };
    }
}
