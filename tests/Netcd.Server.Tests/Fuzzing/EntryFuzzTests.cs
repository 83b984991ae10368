using System.Buffers;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.TestKit;
using Netcd.TestKit.Files;
using Netcd.TestKit.Fuzzing;
using Netcd.Wire;

namespace Netcd.Server.Tests.Fuzzing;

/// <summary>Commits mutated log entries at a follower, past every check of a proposer.</summary>
public sealed class EntryFuzzTests
{
    private const int EntriesPerMember = 100;
    private const int GrowthBytesMax = 20_000;

    private static readonly int Members = LongRun.Inputs(inFull: 30, inLongRun: 1000);

    private static readonly EntryKind[] StoreKinds =
        [.. Enum.GetValues<EntryKind>().Where(static kind => kind is >= EntryKind.Range and <= EntryKind.LeaseCheckpoint)];

    private static readonly EntryKind[] AuthKinds =
        [EntryKind.Authenticate, .. Enum.GetValues<EntryKind>().Where(V3CommandCodec.IsAuthChange)];

    [Fact]
    public async Task Any_v3_request_is_applied_and_a_restart_has_the_same_hash()
    {
        var random = new Random(FuzzSeed.Value);
        for (var run = 0; run < Members; run++)
        {
            await using var follower = await ScriptedMember.StartAsync();
            byte[] entry = [];
            try
            {
                for (var i = 0; i < EntriesPerMember; i++)
                {
                    await follower.CommitAsync(entry = V3Entry(random, follower, mutatesBody: random.Next(3) > 0));
                }

                await follower.CommitAsync(Array.Empty<byte>()); // Syncs the commit index of the last request.
                await using var restarted = await ScriptedMember.StartAsync(follower.Disk.Crash(CrashKind.KillProcess, seed: 1));
                Assert.Equal(await DescribeAsync(follower.Member), await DescribeAsync(restarted.Member));
            }
            catch (Exception failure)
            {
                throw FuzzSeed.Failure(run, entry, failure);
            }
        }
    }

    [Fact]
    public async Task Any_entry_is_applied_or_stops_the_member_with_its_index()
    {
        var random = new Random(FuzzSeed.Value);
        for (var run = 0; run < 10 * Members; run++)
        {
            await using var follower = await ScriptedMember.StartAsync();
            byte[] entry = [];
            try
            {
                for (var i = 0; i < EntriesPerMember; i++)
                {
                    var (type, valid) = random.Next(4) switch
                    {
                        0 => (EntryType.ConfChange, ValidEntries.ConfChange(random)),
                        1 => (EntryType.Normal, V3Entry(random, follower, mutatesBody: false)),
                        _ => (EntryType.Normal, ValidEntries.V2(random, follower.Peers[0])),
                    };
                    await follower.CommitAsync(entry = random.Next(4) > 0 ? valid : ProtoMutation.Of(valid, random, GrowthBytesMax), type);
                }
            }
            catch (EntryNotApplicableException refusal)
            {
                Assert.Contains($"at index {follower.Last.Index} ", refusal.Message, StringComparison.Ordinal);
            }
            catch (Exception failure)
            {
                throw FuzzSeed.Failure(run, entry, failure);
            }
        }
    }

    [Theory]
    [InlineData("no JSON")]
    [InlineData("""{"name":5}""")]
    [InlineData("""{"clientURLs":"one"}""")]
    public async Task Malformed_member_attributes_stop_the_member_with_the_index(string json)
    {
        await using var follower = await ScriptedMember.StartAsync();
        var put = RunningMember.Put("/", json) with { Path = ClusterKeys.Attributes(follower.Peers[0]) };

        var refusal = await Assert.ThrowsAsync<EntryNotApplicableException>(() => follower.CommitAsync(V2CommandCodec.Encode(put)));

        Assert.Contains("index 4 of term 2 cannot be applied: the attributes", refusal.Message, StringComparison.Ordinal);
    }

    private static byte[] V3Entry(Random random, ScriptedMember follower, bool mutatesBody)
    {
        var field = random.GetItems(random.Next(3) == 0 ? AuthKinds : [EntryKind.Put, EntryKind.Txn, EntryKind.Txn, .. StoreKinds], 1)[0];
        var body = ValidEntries.V3Body(field, random, follower.Member.V3.Store.CurrentRevision);
        var caller = new V3Identity(random.Next(4) > 0 ? "root" : "app", follower.Member.V3.Store.Auth.Revision);
        return V3CommandCodec.Encode(requestId: 1, field, mutatesBody ? ProtoMutation.Of(body, random, GrowthBytesMax) : body, caller)
            .ToArray();
    }

    /// <summary>Also checks that the state can be written as a <c>db</c>.</summary>
    private static async Task<string> DescribeAsync(Member member)
    {
        var image = await member.V3.FreezeBackendAsync();
        image.Write(new ArrayBufferWriter<byte>());
        var store = member.V3.Store;
        var alarms = string.Join(',', member.V3.AlarmNames.Order());
        return $"{store.CurrentRevision} {store.Hash(revision: 0, out _)} {image.Hash(CancellationToken.None)} {alarms}";
    }
}
