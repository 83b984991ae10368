using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Tests.Guarantees;

public sealed class MaintenanceGuaranteeTests : GuaranteeTestBase
{
    [Fact]
    public async Task A_change_of_members_lists_them_as_they_are_afterwards()
    {
        await Cluster.TickAsync(count: 60); // A change needs peers that have been connected for a while.
        var added = 0UL;
        for (var step = 0; step < Steps(30); step++)
        {
            IMessage change = Random.Below(4) switch
            {
                0 => new MemberRemoveRequest { ID = added },
                1 => new MemberUpdateRequest(Draw.Next<MemberUpdateRequest>()) { ID = added },
                _ => Draw.Next<MemberAddRequest>(),
            };
            if (await SendAsync(AnyMember(), change) is { Responses: [var response] })
            {
                added = (response as MemberAddResponse)?.Member.ID ?? added;
                var listed = (await RequireAsync<MemberListResponse>(new MemberListRequest { Linearizable = true })).Members;
                var reported = response.Descriptor.FindFieldByName("members").Accessor.GetValue(response);
                var isListed = listed.Any(one => one.ID == added);
                Holds(guarantee: 30, listed.Equals(reported) && isListed == change is not MemberRemoveRequest, $"{change} gets {response}");
            }
        }

        await Cluster.StopAsync(Follower.Statistics.Self.Name);
        await Cluster.TickAsync(count: 1);
        var removal = await SendAsync(Leader, new MemberRemoveRequest { ID = AnyMember().Id.Value });
        Holds(guarantee: 30, removal.Error is not null, $"one of the last two running members is removed");
    }

    [Fact]
    public async Task Disarming_member_0_disarms_all()
    {
        HashSet<AlarmMember> active = [];
        for (var step = 0; step < Steps(150); step++)
        {
            var request = Draw.Next<AlarmRequest>();
            var named = new AlarmMember { MemberID = request.MemberID, Alarm = request.Alarm };
            await RequireAsync<AlarmResponse>(request);
            if (request is { Action: AlarmRequest.Types.AlarmAction.Activate, Alarm: not AlarmType.None })
            {
                active.Add(named);
            }
            else if (request.Action == AlarmRequest.Types.AlarmAction.Deactivate)
            {
                active.RemoveWhere(
                    one => named.MemberID == 0 ? named.Alarm == AlarmType.None || named.Alarm == one.Alarm : named.Equals(one));
            }

            var listed = (await RequireAsync<AlarmResponse>(new AlarmRequest())).Alarms;
            Holds(guarantee: 31, active.SetEquals(listed), $"{request} leaves {listed}");
        }
    }

    [Fact]
    public async Task A_snapshot_has_the_writes_up_to_the_revision_in_its_first_header()
    {
        List<Task<Reply>> snapshots = [];
        List<(ByteString Value, Task<Reply> Put)> writes = [];
        for (var step = 0; step < 30; step++)
        {
            var put = new PutRequest { Key = Draw.NextKey(), Value = Text($"<value {step}>") };
            writes.Add((put.Value, BeginAsync(AnyMember(), put)));
            snapshots.AddRange(step % 10 == 5 ? [BeginAsync(AnyMember(), new SnapshotRequest())] : []);
            await (Random.OneIn(2) ? Cluster.SettleAsync() : Task.CompletedTask);
        }

        foreach (var snapshot in await Cluster.TickUntilDoneAsync(Task.WhenAll(snapshots)))
        {
            var named = snapshot.As<SnapshotResponse>().Header?.Revision;
            byte[] file = [.. snapshot.Responses.SelectMany(static part => ((SnapshotResponse)part).Blob)];
            foreach (var (value, put) in writes)
            {
                var revision = (await put).As<PutResponse>().Header.Revision;
                Holds(guarantee: 32, (file.AsSpan().IndexOf(value.Span) >= 0) == (revision <= named), $"revision {revision} of {named}");
            }
        }
    }
}
