using System.Text;
using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Api.V3;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Api.V3.Watching;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Clients.V3;

/// <summary>The v3 call handlers of a member, without the network layer.</summary>
/// <param name="member">The member.</param>
/// <param name="user">The name in the caller's client certificate, if it has one.</param>
/// <param name="options">Replaces <see cref="Options"/> for all calls but watches.</param>
internal sealed class InProcessV3Api(Member member, string? user = null, V3Options? options = null)
{
    /// <summary>
    /// Small limits, because runs are short. With the defaults, no watch would need a second batch to catch up, and no queue would
    /// fill.
    /// </summary>
    public static readonly V3Options Options = new()
    {
        WatchBatchRevisionsMax = 3,
        WatchesPerCatchUpMax = 2,
        WatchShortReadRecordsMax = 4,
        WatchQueueBytesMax = 1000,
        WatchesPerStreamMax = 8,
        BcryptCost = 4,
        ClientCertAuth = true,
    };

    private readonly V3Handlers _api = new(member, options ?? Options, writeAudit: null, static (_, _, _) => { });

    public Member Member => member;

    /// <summary>Shared by all watch streams from now on. By default each has its own, and never waits for another.</summary>
    public WatchHistoryReader? History { get; set; }

    public Task<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken) =>
        CallAsync<RangeResponse>(request, cancellationToken);

    public Task<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken) =>
        CallAsync<PutResponse>(request, cancellationToken);

    public Task<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, CancellationToken cancellationToken) =>
        CallAsync<DeleteRangeResponse>(request, cancellationToken);

    public Task<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken) =>
        CallAsync<TxnResponse>(request, cancellationToken);

    public Task<CompactionResponse> CompactAsync(CompactionRequest request, CancellationToken cancellationToken) =>
        CallAsync<CompactionResponse>(request, cancellationToken);

    public Task<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, CancellationToken cancellationToken) =>
        CallAsync<LeaseGrantResponse>(request, cancellationToken);

    public Task<LeaseRevokeResponse> RevokeAsync(LeaseRevokeRequest request, CancellationToken cancellationToken) =>
        CallAsync<LeaseRevokeResponse>(request, cancellationToken);

    public Task<LeaseTimeToLiveResponse> TimeToLiveAsync(LeaseTimeToLiveRequest request, CancellationToken cancellationToken) =>
        CallAsync<LeaseTimeToLiveResponse>(request, cancellationToken);

    /// <summary>Calls the method that takes <paramref name="request"/> without a token, and returns its last response.</summary>
    public Task<TResponse> CallAsync<TResponse>(IMessage request, CancellationToken cancellationToken)
        where TResponse : IMessage => CallAsync<TResponse>(request, token: "", cancellationToken);

    /// <summary>Calls the method that takes <paramref name="request"/> with a token, and returns its last response.</summary>
    public async Task<TResponse> CallAsync<TResponse>(IMessage request, string token, CancellationToken cancellationToken)
        where TResponse : IMessage
    {
        var method = _api.Methods.All.First(method => method.Descriptor.InputType == request.Descriptor);
        byte[] response = [];
        var transport = new InMemoryTransport([request.ToByteArray()], bytes => Task.FromResult(response = bytes));
        await _api.Dispatcher.RunAsync(new V3Call(method, MetadataOf(token), transport, cancellationToken));
        return (TResponse)method.Descriptor.OutputType.Parser.ParseFrom(response);
    }

    /// <param name="receiveAsync">Gets the responses.</param>
    /// <param name="token">The caller's token, if any.</param>
    public InProcessWatch Watch(Func<WatchResponse, Task> receiveAsync, string token = "")
    {
        var transport = new InMemoryTransport(requests: [], bytes => receiveAsync(WatchResponse.Parser.ParseFrom(bytes)));
        var call = new V3Call(_api.Methods.Find("/etcdserverpb.Watch/Watch")!, MetadataOf(token), transport, CancellationToken.None);
        call.Threads = member.Threads;
        _ = CallAdmission.AdmitAsync(member, call); // As the dispatcher would. A watch waits for no turn.
        var watches = new WatchSet(member, Options, memory: null);
        var authorizer = new CallAuthorizer(member, new CallAuthenticator(member, Options, static (_, _, _) => { }));
        return new(new WatchStream(
            watches,
            member.V3.Store,
            History ?? new WatchHistoryReader(member.V3.Store, Options, member.Clock),
            new WatchAccess(call, authorizer, member),
            new WatchResponseSender(new ResponseHeaders(member), member.V3.MvccCounters, watches, call, Options.MessageBytesMax),
            Options,
            member));
    }

    /// <summary>Renews a lease on one stream. The next renewal is sent when the task of a response has completed.</summary>
    public async Task KeepAliveAsync(long lease, string token, params Func<Task>[] afterResponses)
    {
        var (responses, method) = (0, _api.Methods.Find("/etcdserverpb.Lease/LeaseKeepAlive")!);
        var requests = Channel.CreateUnbounded<byte[]>();
        var request = new LeaseKeepAliveRequest { ID = lease }.ToByteArray();
        requests.Writer.TryWrite(request);
        var transport = new InMemoryTransport(requests.Reader, async _ =>
        {
            if (responses == afterResponses.Length)
            {
                requests.Writer.Complete();
                return;
            }

            await afterResponses[responses++]();
            requests.Writer.TryWrite(request);
        });
        await _api.Dispatcher.RunAsync(new V3Call(method, MetadataOf(token), transport, CancellationToken.None));
    }

    /// <summary>Observes an election until the member ends the call.</summary>
    public Task ObserveAsync(LeaderRequest request, Func<LeaderResponse, Task> receiveAsync)
    {
        var transport = new InMemoryTransport([request.ToByteArray()], bytes => receiveAsync(LeaderResponse.Parser.ParseFrom(bytes)));
        var method = _api.Methods.Find("/v3electionpb.Election/Observe")!;
        return _api.Dispatcher.RunAsync(new V3Call(method, MetadataOf(token: ""), transport, CancellationToken.None)).AsTask();
    }

    private CallMetadata MetadataOf(string token) =>
        new() { ReadCredentials = () => Encoding.UTF8.GetBytes(token), CommonNames = user is null ? [] : [user] };
}
