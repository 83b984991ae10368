using System.Net;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Concurrency;
using Netcd.Api.V3.Methods;
using Netcd.Api.V3.Responses;
using Netcd.Api.V3.Watching;
using Netcd.Server;
using Netcd.Server.Admission;

namespace Netcd.Api.V3.Calls;

/// <summary>Wires the handlers of one member to the method table and the dispatcher. Thread-safe.</summary>
internal sealed class V3Handlers
{
    /// <param name="member">The member that serves the calls.</param>
    /// <param name="options">The limits of the API.</param>
    /// <param name="writeAudit">Writes a line of the audit log; null if there is none.</param>
    /// <param name="logFailedLogin">Logs the address, user name and status of a failed login.</param>
    public V3Handlers(
        Member member, V3Options options, Action<string>? writeAudit, Action<EndPoint?, ReadOnlySpan<byte>, LoginStatus> logFailedLogin)
    {
        var authenticator = Authenticator = new CallAuthenticator(member, options, logFailedLogin);
        var authorizer = new CallAuthorizer(member, authenticator);
        var (headers, raft) = (new ResponseHeaders(member), new RaftRequests(member, authorizer, options));
        Keys = new KvCalls(member, headers, raft, authorizer, options);
        RangeStreams = new RangeStreamCalls(member.V3.Store, Keys, headers, options);
        Watches = new WatchCalls(member, headers, authorizer, options);
        Leases = new LeaseCalls(member, headers, raft, authorizer);
        Cluster = new ClusterCalls(member, headers, raft);
        Maintenance = new MaintenanceCalls(member, headers, raft);
        Downgrade = new DowngradeCalls(member, headers);
        Backups = new BackupCalls(member, headers, authorizer);
        Users = new AuthCalls(member, headers, raft, authenticator, authorizer, options);
        var queues = new ContenderQueues(member.V3.Store, headers, options, member.Threads);
        var contenders = new ContenderKeys(member, Keys, Leases, authorizer, queues);
        Locks = new LockCalls(headers, contenders);
        Elections = new ElectionCalls(headers, raft, Keys, contenders, queues, options);
        Methods = new MethodTable(this, member.V3.Store, headers, member.V3.CallCounters, options);
        Dispatcher = new CallDispatcher(
            member, authorizer, RequestMemory.For(member, options),
            writeAudit is null ? null : new V3AuditLog(member.SystemClock, writeAudit));
    }

    public CallAuthenticator Authenticator { get; }

    public MethodTable Methods { get; }

    public CallDispatcher Dispatcher { get; }

    public KvCalls Keys { get; }

    public RangeStreamCalls RangeStreams { get; }

    public WatchCalls Watches { get; }

    public LeaseCalls Leases { get; }

    public ClusterCalls Cluster { get; }

    public MaintenanceCalls Maintenance { get; }

    public DowngradeCalls Downgrade { get; }

    public BackupCalls Backups { get; }

    public AuthCalls Users { get; }

    public LockCalls Locks { get; }

    public ElectionCalls Elections { get; }
}
