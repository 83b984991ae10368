using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Server.Admission;
using Netcd.Server.Options;
using Netcd.Simulation.Checks.V3;
using Netcd.Simulation.Clients.V3;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation;

/// <summary>Quotas that the clients' current keys fit, and their history does not. So every alarm must end with a compaction.</summary>
internal sealed class SmallQuota(SimulationRandom random)
{
    public const int ValueBytes = 1000;

    private readonly long _bytes = 33_000 + random.Below(4_000);
    private readonly bool _compacts = random.Percent(50);
    private readonly string _limits = random.Pick(["", "", "prefix d0/ bytes=5000", "prefix d bytes=9000\nprefix d1/ keys=2"]);
    private bool _hadAlarm;

    /// <summary>1 if any member has seen NOSPACE.</summary>
    public int Alarms => _hadAlarm ? 1 : 0;

    public MemberOptions Adapt(MemberOptions options) =>
        options with { QuotaBytes = _bytes, CompactsNearQuota = _compacts, RevisionsKeptNearQuota = 1, DisarmsNoSpace = true };

    public void OnStart(Member member) => member.Prefixes.Apply(LimitsFile.Parse(_limits));

    public void Observe(Member member) => _hadAlarm |= member.V3.Quota.IsAlarmActive;

    /// <summary>Compacts as an operator would, unless the members must do that. Nobody disarms the alarm for them.</summary>
    public async Task MakeRoomAsync(Member member)
    {
        try
        {
            if (!_compacts && member.V3.Quota.IsAlarmActive)
            {
                var compaction = new CompactionRequest { Revision = member.V3.Store.CurrentRevision };
                await new InProcessV3Api(member, AuthModel.Root).CompactAsync(compaction, CancellationToken.None);
            }
        }
        catch (RpcException failed)
            when (failed.StatusCode is StatusCode.Unavailable or StatusCode.ResourceExhausted or StatusCode.OutOfRange)
        {
            // It is done already, or the next probe repeats it.
        }
    }
}
