using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Simulation.Checks.V3;
using Netcd.Simulation.Running;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Clients.V3;

/// <summary>A client of the v3 API.</summary>
/// <param name="simulation">Where.</param>
/// <param name="chance">Its own.</param>
/// <param name="number">Its name.</param>
internal sealed class V3Client(Simulation simulation, Chance chance, int number) : SimulatedClient(simulation, chance)
{
    private const int LeasesOfClientMax = 1000;

    private int _count;

    private V3Checks Checks => Simulation.Checks.V3;

    private TimeSpan Now => Simulation.Timeline.Now;

    protected override Func<Process, Member, Task<Action>> Choose(Member asked)
    {
        var askAsync = ChooseCall(Checks.Answers.KnownRevision);
        return async (_, member) =>
        {
            try
            {
                var revision = await askAsync(new V3Calls(member));
                return () => Checks.Answers.OnTold(revision);
            }
            catch (RpcException refused) when (refused.StatusCode is StatusCode.Unavailable or StatusCode.ResourceExhausted)
            {
                return static () => { }; // Whether it is done is open.
            }
        };
    }

    /// <summary>Chooses what to ask for.</summary>
    /// <param name="known">The newest revision that any client knows.</param>
    /// <returns>Asks a member, judges the answer, and gives its revision.</returns>
    private Func<V3Calls, Task<long>> ChooseCall(long known) => Chance.Below(100) switch
    {
        < 26 => Put(known),
        < 34 => Delete(known),
        < 54 => Transact(known),
        < 72 => Read(known),
        < 76 => Compact(known),
        < 84 => Grant(),
        < 96 => Renew(known),
        _ => Revoke(known),
    };

    private Func<V3Calls, Task<long>> Put(long known)
    {
        var leases = Checks.Leases.Open;
        var put = NewPut(V3Keys.Draw(Chance), leases.Count > 0 && Chance.Percent(40) ? Chance.Of(leases) : 0);
        return async calls =>
        {
            try
            {
                var answer = await calls.PutAsync(put, CancellationToken.None);
                Checks.Answers.OnPut(put, answer, known);
                return answer.Header.Revision;
            }
            catch (RpcException refused) when (refused.StatusCode == StatusCode.NotFound)
            {
                Checks.Leases.OnMissing(put.Lease, Now);
                return known;
            }
        };
    }

    private Func<V3Calls, Task<long>> Delete(long known)
    {
        var directory = Chance.Percent(40) ? V3Keys.DrawDirectory(Chance) : null;
        var deletion = new DeleteRangeRequest
        {
            Key = Text(directory ?? V3Keys.Draw(Chance)),
            RangeEnd = directory is null ? ByteString.Empty : V3Keys.EndOf(directory),
            PrevKv = true,
        };
        return async calls =>
        {
            var answer = await calls.DeleteRangeAsync(deletion, CancellationToken.None);
            Checks.Answers.OnDelete(deletion, answer, known);
            return answer.Header.Revision;
        };
    }

    /// <summary>Changes two keys if the first is as this client knows it, and reads it otherwise.</summary>
    private Func<V3Calls, Task<long>> Transact(long known)
    {
        var key = V3Keys.Draw(Chance);
        var other = V3Keys.DrawOther(Chance, key);
        var txn = new TxnRequest
        {
            Compare =
            {
                new Compare
                {
                    Key = Text(key),
                    Target = Compare.Types.CompareTarget.Mod,
                    ModRevision = Checks.History.Find(key, known)?.Modified ?? 0,
                },
            },
            Success =
            {
                new RequestOp { RequestPut = NewPut(key, lease: 0) },
                Chance.Percent(50)
                    ? new RequestOp { RequestPut = NewPut(other, lease: 0) }
                    : new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Text(other), PrevKv = true } },
                new RequestOp { RequestRange = new RangeRequest { Key = Text(V3Keys.All), RangeEnd = V3Keys.EndOf(V3Keys.All) } },
            },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = Text(key) } } },
        };
        return async calls =>
        {
            var answer = await calls.TxnAsync(txn, CancellationToken.None);
            Checks.Answers.OnAnswer(txn, answer, known);
            return answer.Header.Revision;
        };
    }

    private Func<V3Calls, Task<long>> Read(long known)
    {
        var directory = Chance.Percent(60) ? V3Keys.DrawDirectory(Chance) : null;
        var range = new RangeRequest
        {
            Key = Text(directory ?? V3Keys.Draw(Chance)),
            RangeEnd = directory is null ? ByteString.Empty : V3Keys.EndOf(directory),
            Revision = Chance.Percent(30) ? Earlier(known, revisions: 20) : 0,
            Serializable = Chance.Percent(30),
        };
        return async calls =>
        {
            try
            {
                var answer = await calls.RangeAsync(range, CancellationToken.None);
                Checks.Answers.OnRange(range, answer, known);
                return answer.Header.Revision;
            }
            catch (RpcException refused) when (refused.StatusCode == StatusCode.OutOfRange)
            {
                if (!range.Serializable) // Then the member may not have come so far.
                {
                    Checks.Answers.OnRefused(range.Revision, refused.Status);
                }

                return known;
            }
        };
    }

    private Func<V3Calls, Task<long>> Compact(long known)
    {
        var compaction = new CompactionRequest { Revision = Earlier(known, revisions: 12) };
        return async calls =>
        {
            try
            {
                return (await calls.CompactAsync(compaction, CancellationToken.None)).Header.Revision;
            }
            catch (RpcException refused) when (refused.StatusCode == StatusCode.OutOfRange)
            {
                Checks.Answers.OnRefused(compaction.Revision, refused.Status);
                return known;
            }
        };
    }

    private Func<V3Calls, Task<long>> Grant()
    {
        var (askedAt, grant) = (Now, new LeaseGrantRequest { ID = (number + 1) * LeasesOfClientMax + ++_count, TTL = 1 + Chance.Below(6) });
        return async calls =>
        {
            var answer = await calls.GrantAsync(grant, CancellationToken.None);
            Checks.Leases.OnPromise(grant.ID, askedAt, TimeSpan.FromSeconds(answer.TTL));
            return answer.Header.Revision;
        };
    }

    private Func<V3Calls, Task<long>> Renew(long known)
    {
        if (Checks.Leases.Open.Count == 0)
        {
            return Grant();
        }

        var renewal = new LeaseKeepAliveRequest { ID = Chance.Of(Checks.Leases.Open) };
        var (askedAt, until) = (Now, Checks.Leases.Until(renewal.ID));
        return async calls =>
        {
            Simulation.OnRenewal(calls.Member, renewal.ID);
            var response = await calls.CallAsync<LeaseKeepAliveResponse>(renewal, CancellationToken.None);
            if (response.TTL > 0)
            {
                Checks.Leases.OnPromise(response.ID, askedAt, TimeSpan.FromSeconds(response.TTL));
            }
            else
            {
                Checks.Leases.OnGone(response.ID, until, Now);
            }

            return known;
        };
    }

    private Func<V3Calls, Task<long>> Revoke(long known)
    {
        if (Checks.Leases.Open.Count == 0)
        {
            return Grant();
        }

        var revocation = new LeaseRevokeRequest { ID = Chance.Of(Checks.Leases.Open) };
        Checks.Leases.OnRevoke(revocation.ID);
        return async calls =>
        {
            try
            {
                var response = await calls.RevokeAsync(revocation, CancellationToken.None);
                Simulation.Timeline.After(TimeSpan.Zero, () => RevokedLeaseProbe.AskAllMembers(Simulation, revocation.ID));
                return response.Header.Revision;
            }
            catch (RpcException refused) when (refused.StatusCode == StatusCode.NotFound)
            {
                return known; // It was over.
            }
        };
    }

    private PutRequest NewPut(string key, long lease) => new()
    {
        Key = Text(key),
        Value = Text(string.Create(CultureInfo.InvariantCulture, $"{number}-{++_count}")),
        Lease = lease,
        PrevKv = true,
    };

    private long Earlier(long known, int revisions) => Math.Max(known - Chance.Below(revisions), 1);

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
