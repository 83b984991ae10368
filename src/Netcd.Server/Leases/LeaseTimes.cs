using Netcd.Mvcc;
using Netcd.Raft;
using Netcd.Server.Driver;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Leases;

/// <summary>Has leases live on and tells how long they have, at any member: the clocks are the leader's. Thread-safe.</summary>
public sealed class LeaseTimes
{
    private const string RenewalPath = "/leases";
    private const string QuestionPath = "/leases/internal";

    /// <summary>Renewals of one stream in flight. At a follower each takes a connection to the leader.</summary>
    private const int WindowAtLeader = 512;
    private const int WindowAtFollower = 16;

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    private readonly MemberId _self;
    private readonly RevisionReader _revisions;
    private readonly LeaseClocks _clocks;
    private readonly RaftProgress _progress;
    private readonly ClusterMembership _membership;
    private readonly Proposer _proposals;
    private readonly IClusterInquiry _inquiry;
    private readonly TimeProvider _time;
    private readonly TimeSpan _timeout;

    internal LeaseTimes(
        MemberId self,
        RevisionReader revisions,
        LeaseClocks clocks,
        RaftProgress progress,
        ClusterMembership membership,
        Proposer proposals,
        IClusterInquiry inquiry,
        TimeProvider time,
        TimeSpan timeout)
    {
        (_self, _revisions, _clocks, _progress, _membership) = (self, revisions, clocks, progress, membership);
        (_proposals, _inquiry, _time, _timeout) = (proposals, inquiry, time, timeout);
    }

    /// <summary>Has a lease live on.</summary>
    /// <returns>For how long; <see cref="LeaseTime.Gone"/> if there is no such lease; null if no leader could be asked in time.</returns>
    public ValueTask<LeaseTime?> RenewAsync(long lease, CancellationToken cancellationToken) => AnswerAsync(
        () => RenewHereAsync(lease, cancellationToken),
        RenewalPath,
        LeaseMessages.WriteRenewal(lease),
        static answer => LeaseMessages.ReadRenewed(answer),
        cancellationToken);

    /// <summary>Renews the leases of a keep-alive stream, several at a time, and yields the results in order.</summary>
    public IAsyncEnumerable<(long Lease, LeaseTime? Time)> RenewAllAsync(
        IAsyncEnumerable<long> leases, CancellationToken cancellationToken) =>
        Pipelining.SelectAsync<long, (long, LeaseTime?)>(
            leases,
            async (lease, token) => (lease, await RenewAsync(lease, token)),
            () => _clocks.IsRunning ? WindowAtLeader : WindowAtFollower,
            cancellationToken);

    /// <summary>Tells how long a lease has to live; the same results.</summary>
    public ValueTask<LeaseTime?> ReadAsync(long lease, bool withKeys, CancellationToken cancellationToken) => AnswerAsync(
        () => ReadHereAsync(lease, withKeys, cancellationToken),
        QuestionPath,
        LeaseMessages.WriteQuestion(lease, withKeys),
        static answer => LeaseMessages.ReadTime(answer),
        cancellationToken);

    /// <summary>Renews a lease if this member leads; else returns null.</summary>
    public ValueTask<LeaseTime?> RenewHereAsync(long lease, CancellationToken cancellationToken)
    {
        var renewal = ConfirmRenewalAsync(lease);
        return renewal.IsCompleted ? renewal : new(renewal.AsTask().WaitAsync(cancellationToken));
    }

    /// <summary>Outlives a client that gives up, so that the whole stall is measured. The read index has its own timeout.</summary>
    private async ValueTask<LeaseTime?> ConfirmRenewalAsync(long lease)
    {
        var isPinned = _clocks.TryBeginRenewal(lease);
        try
        {
            return !await ConfirmLeadAsync(CancellationToken.None) ? null : _clocks.Renew(lease) switch
            {
                null => null,
                0 => LeaseTime.Gone,
                { } seconds => new LeaseTime(seconds, seconds, Keys: []),
            };
        }
        finally
        {
            if (isPinned)
            {
                _clocks.EndRenewal(lease);
            }
        }
    }

    /// <summary>
    /// Tells another member how long a lease has to live. One that does not lead knows at least what there is not, as in etcd; else null.
    /// </summary>
    public async ValueTask<LeaseTime?> ReadForMemberAsync(long lease, bool withKeys, CancellationToken cancellationToken) =>
        await ReadHereAsync(lease, withKeys, cancellationToken)
        ?? (await _proposals.ConfirmLeadershipAsync(cancellationToken) is null && !_revisions.Leases.TryFind(lease, out _) ? LeaseTime.Gone : null);

    /// <summary>Tells how long a lease has to live if this member leads; else null.</summary>
    private async ValueTask<LeaseTime?> ReadHereAsync(long lease, bool withKeys, CancellationToken cancellationToken)
    {
        if (withKeys && _clocks.IsRunning)
        {
            await LongWork.ToAnswer(_revisions.Leases.CountKeysOf(lease), bytes: 0);
            cancellationToken.ThrowIfCancellationRequested();
        }

        return await ConfirmLeadAsync(cancellationToken) ? Find() : null;

        // The keys first: a lease that is still there afterwards had them.
        LeaseTime? Find()
        {
            var keys = withKeys ? _revisions.Leases.KeysOf(lease) : [];
            return !_revisions.Leases.TryFind(lease, out var found) ? LeaseTime.Gone
                : _clocks.SecondsLeft(lease) is { } left ? new LeaseTime(left, found.TtlSeconds, keys)
                : null; // The lease lives and has no clock: this member has just lost the lead.
        }
    }

    /// <summary>Waits for a read index: another member may have acknowledged a grant or a revocation, or may lead by now.</summary>
    private async ValueTask<bool> ConfirmLeadAsync(CancellationToken cancellationToken) =>
        _clocks.IsRunning && await _proposals.ConfirmLeadershipAsync(cancellationToken) is null && _clocks.IsRunning;

    private async ValueTask<LeaseTime?> AnswerAsync(
        Func<ValueTask<LeaseTime?>> answerHere,
        string path,
        ReadOnlyMemory<byte> question,
        Func<byte[], LeaseTime> read,
        CancellationToken cancellationToken)
    {
        var startedAt = _time.GetTimestamp();
        while (true)
        {
            if (await answerHere() is { } own)
            {
                return own;
            }

            if (await AskLeaderAsync(path, question, cancellationToken) is { } answer)
            {
                await LongWork.ToAnswer(items: 0, answer.Length);
                return answer.Length == 0 ? LeaseTime.Gone : read(answer);
            }

            if (_time.GetElapsedTime(startedAt) >= _timeout)
            {
                return null;
            }

            await Task.Delay(RetryInterval, _time, cancellationToken);
        }
    }

    private async ValueTask<byte[]?> AskLeaderAsync(string path, ReadOnlyMemory<byte> question, CancellationToken cancellationToken)
    {
        if (_membership.Current.Members.TryGetValue(_progress.Leader, out var leader) && leader.Id != _self)
        {
            foreach (var url in leader.PeerUrls)
            {
                if (await _inquiry.AskAboutLeaseAsync(url, path, question, AnswerTime, cancellationToken) is { } answer)
                {
                    return answer;
                }
            }
        }

        return null;
    }
}
