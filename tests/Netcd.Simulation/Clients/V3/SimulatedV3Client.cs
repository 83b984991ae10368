using System.Globalization;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Simulation.Checks.V3;
using Netcd.Simulation.Running;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Clients.V3;

/// <summary>A simulated v3 client.</summary>
/// <param name="simulation">The simulation.</param>
/// <param name="random">The client's own random generator.</param>
/// <param name="number">The client's number.</param>
internal sealed class SimulatedV3Client(Simulation simulation, SimulationRandom random, int number) : SimulatedClient(simulation, random)
{
    private const int LeasesOfClientMax = 1000;

    private int _count;

    private V3Checks Checks => Simulation.Checks.V3;

    /// <summary>Some values are on disk.</summary>
    private int ValueBytes => Simulation.Quota is null ? _count % 2 * 70 : SmallQuota.ValueBytes;

    private TimeSpan Now => Simulation.Timeline.Now;

    protected override Func<SimulatedProcess, Member, Task<Action>> Choose(Member target)
    {
        var callAsync = ChooseCall(Checks.Responses.KnownRevision);
        return async (_, member) =>
        {
            try
            {
                var revision = await callAsync(new InProcessV3Api(member, AuthModel.Root));
                return () => Checks.Responses.OnReceived(revision);
            }
            catch (RpcException error) when (TransientErrors.Contain(error))
            {
                return static () => { }; // The outcome is unknown.
            }
        };
    }

    /// <summary>Chooses a call.</summary>
    /// <param name="known">The highest revision that any client has seen.</param>
    /// <returns>A function that calls a member, checks the response and returns its revision.</returns>
    private Func<InProcessV3Api, Task<long>> ChooseCall(long known) => Random.Below(100) switch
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

    private Func<InProcessV3Api, Task<long>> Put(long known)
    {
        var leases = Checks.Leases.Active;
        var put = NewPut(SimulatedV3Keys.Draw(Random), leases.Count > 0 && Random.Percent(40) ? Random.Pick(leases) : 0);
        return async calls =>
        {
            try
            {
                var response = await calls.PutAsync(put, CancellationToken.None);
                Checks.Responses.OnPut(put, response, known);
                return response.Header.Revision;
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.NotFound)
            {
                Checks.Leases.OnMissing(put.Lease, Now);
                return known;
            }
        };
    }

    private Func<InProcessV3Api, Task<long>> Delete(long known)
    {
        var directory = Random.Percent(40) ? SimulatedV3Keys.DrawPrefix(Random) : null;
        var deletion = new DeleteRangeRequest
        {
            Key = Text(directory ?? SimulatedV3Keys.Draw(Random)),
            RangeEnd = directory is null ? ByteString.Empty : SimulatedV3Keys.EndOf(directory),
            PrevKv = true,
        };
        return async calls =>
        {
            var response = await calls.DeleteRangeAsync(deletion, CancellationToken.None);
            Checks.Responses.OnDelete(deletion, response, known);
            return response.Header.Revision;
        };
    }

    /// <summary>Changes two keys if the first still has the mod revision that this client knows. Otherwise reads the first.</summary>
    private Func<InProcessV3Api, Task<long>> Transact(long known)
    {
        var key = SimulatedV3Keys.Draw(Random);
        var other = SimulatedV3Keys.DrawOther(Random, key);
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
                Random.Percent(50)
                    ? new RequestOp { RequestPut = NewPut(other, lease: 0) }
                    : new RequestOp { RequestDeleteRange = new DeleteRangeRequest { Key = Text(other), PrevKv = true } },
                new RequestOp
                {
                    RequestRange = new RangeRequest
                    {
                        Key = Text(SimulatedV3Keys.All),
                        RangeEnd = SimulatedV3Keys.EndOf(SimulatedV3Keys.All),
                    },
                },
            },
            Failure = { new RequestOp { RequestRange = new RangeRequest { Key = Text(key) } } },
        };
        return async calls =>
        {
            var response = await calls.TxnAsync(txn, CancellationToken.None);
            Checks.Responses.OnTxn(txn, response, known);
            return response.Header.Revision;
        };
    }

    private Func<InProcessV3Api, Task<long>> Read(long known)
    {
        var directory = Random.Percent(60) ? SimulatedV3Keys.DrawPrefix(Random) : null;
        var range = new RangeRequest
        {
            Key = Text(directory ?? SimulatedV3Keys.Draw(Random)),
            RangeEnd = directory is null ? ByteString.Empty : SimulatedV3Keys.EndOf(directory),
            Revision = Random.Percent(30) ? Earlier(known, revisions: 20) : 0,
            Serializable = Random.Percent(30),
        };
        return async calls =>
        {
            try
            {
                var response = await calls.RangeAsync(range, CancellationToken.None);
                Checks.Responses.OnRange(range, response, known);
                return response.Header.Revision;
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.OutOfRange)
            {
                if (!range.Serializable) // For a serializable read, the member may not have reached the revision yet.
                {
                    Checks.Responses.OnRejected(range.Revision, error.Status);
                }

                return known;
            }
        };
    }

    private Func<InProcessV3Api, Task<long>> Compact(long known)
    {
        var compaction = new CompactionRequest { Revision = Earlier(known, revisions: 12) };
        return async calls =>
        {
            try
            {
                return (await calls.CompactAsync(compaction, CancellationToken.None)).Header.Revision;
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.OutOfRange)
            {
                Checks.Responses.OnRejected(compaction.Revision, error.Status);
                return known;
            }
        };
    }

    private Func<InProcessV3Api, Task<long>> Grant()
    {
        var (requestedAt,
            grant) = (Now, new LeaseGrantRequest { ID = (number + 1) * LeasesOfClientMax + ++_count, TTL = 1 + Random.Below(6) });
        return async calls =>
        {
            var response = await calls.GrantAsync(grant, CancellationToken.None);
            Checks.Leases.OnGrantOrRenewal(grant.ID, requestedAt, TimeSpan.FromSeconds(response.TTL));
            return response.Header.Revision;
        };
    }

    private Func<InProcessV3Api, Task<long>> Renew(long known)
    {
        if (Checks.Leases.Active.Count == 0)
        {
            return Grant();
        }

        var renewal = new LeaseKeepAliveRequest { ID = Random.Pick(Checks.Leases.Active) };
        var (requestedAt, until) = (Now, Checks.Leases.EarliestExpiry(renewal.ID));
        return async calls =>
        {
            Simulation.OnRenewal(calls.Member, renewal.ID);
            var response = await calls.CallAsync<LeaseKeepAliveResponse>(renewal, CancellationToken.None);
            if (response.TTL > 0)
            {
                Checks.Leases.OnGrantOrRenewal(response.ID, requestedAt, TimeSpan.FromSeconds(response.TTL));
            }
            else
            {
                Checks.Leases.OnRenewalRejected(response.ID, until, Now);
            }

            return known;
        };
    }

    private Func<InProcessV3Api, Task<long>> Revoke(long known)
    {
        if (Checks.Leases.Active.Count == 0)
        {
            return Grant();
        }

        var revocation = new LeaseRevokeRequest { ID = Random.Pick(Checks.Leases.Active) };
        Checks.Leases.OnRevoke(revocation.ID);
        return async calls =>
        {
            try
            {
                var response = await calls.RevokeAsync(revocation, CancellationToken.None);
                Simulation.Timeline.After(TimeSpan.Zero, () => RevokedLeaseProbe.AskAllMembers(Simulation, revocation.ID));
                return response.Header.Revision;
            }
            catch (RpcException error) when (error.StatusCode == StatusCode.NotFound)
            {
                return known; // It had already expired.
            }
        };
    }

    private PutRequest NewPut(string key, long lease) => new()
    {
        Key = Text(key),
        Value = Text(string.Create(CultureInfo.InvariantCulture, $"{number}-{++_count}").PadRight(ValueBytes, '.')),
        Lease = lease,
        PrevKv = true,
    };

    private long Earlier(long known, int revisions) => Math.Max(known - Random.Below(revisions), 1);

    private static ByteString Text(string text) => ByteString.CopyFromUtf8(text);
}
