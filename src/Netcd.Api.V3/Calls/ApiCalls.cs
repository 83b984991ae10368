using System.Net;
using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Services;
using Netcd.Api.V3.Watching;
using Netcd.Server;
using Netcd.Server.Auth;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Calls;

/// <summary>All that can be called, by whatever way. Thread-safe.</summary>
internal sealed class ApiCalls
{
    /// <param name="member">The member that serves the calls.</param>
    /// <param name="options">The limits of the calls.</param>
    /// <param name="writeAudit">Takes lines of the audit log; null if none is kept.</param>
    /// <param name="tellRefused">Takes where a log-in came from, its name and why it was refused.</param>
    public ApiCalls(
        Member member, V3Options options, Action<string>? writeAudit, Action<EndPoint?, ReadOnlySpan<byte>, LoginStatus> tellRefused)
    {
        MessageBytesMax = options.MessageBytesMax;
        Counts = member.V3.CallCounts;
        StreamLeader = new StreamLeader(member);
        var headers = new AnswerHeaders(member);
        var quota = new Quota(member);
        Keys = new KeyCalls(member, headers, quota, options);
        Users = new UserCalls(member, headers, Keys, options.CertificatesName, tellRefused);
        Rules = new CallRules(member, Users, writeAudit is null ? null : new CallAudit(member.Clock, writeAudit));
        Quick = new QuickCalls(member, Keys, headers, options);
        Watches = new WatchCalls(member, headers, options);
        Leases = new LeaseCalls(member, headers, Keys, quota);
        Cluster = new ClusterCalls(member, headers);
        Maintenance = new MaintenanceCalls(member, headers, Keys);
        Backups = new BackupCalls(member);
    }

    /// <summary>How long a request may be.</summary>
    public int MessageBytesMax { get; }

    /// <summary>The counts of calls, for metrics.</summary>
    public CallCounts Counts { get; }

    /// <summary>The rules for all calls.</summary>
    public CallRules Rules { get; }

    /// <summary>Ends streams that insist on a leader when there is none.</summary>
    public StreamLeader StreamLeader { get; }

    public UserCalls Users { get; }

    public KeyCalls Keys { get; }

    /// <summary>The most usual calls, without the framework for gRPC.</summary>
    public QuickCalls Quick { get; }

    public WatchCalls Watches { get; }

    public LeaseCalls Leases { get; }

    public ClusterCalls Cluster { get; }

    public MaintenanceCalls Maintenance { get; }

    public BackupCalls Backups { get; }
}
