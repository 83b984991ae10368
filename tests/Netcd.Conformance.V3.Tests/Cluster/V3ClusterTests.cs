using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Cluster;

/// <summary>Tests that every member of a three-member cluster serves v3 clients the same way.</summary>
public sealed class V3ClusterTests : IAsyncLifetime
{
    private const long Lease = 7;
    private const long LeaseSeconds = 600;

    private readonly V3Cluster _cluster = new(electionMs: 3000); // Long enough to keep the leader on a busy machine.

    private V3Server[] Members => _cluster.Members;

    public async ValueTask InitializeAsync() => await _cluster.StartAsync();

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_write_on_one_member_is_readable_on_the_others()
    {
        for (var i = 0; i < Members.Length; i++)
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8($"v{i}") };
            Assert.Contains($"\"revision\": \"{i + 2}\"", await Members[i].CallAsync(put), StringComparison.Ordinal);
            var read = await Members[(i + 1) % Members.Length].CallAsync(new RangeRequest { Key = put.Key });
            Assert.Contains(put.Value.ToBase64(), read, StringComparison.Ordinal);
        }
    }

    /// <summary>
    /// Scripts retry the promotion of a learner until it succeeds. Promoting a member that was never a learner fails, as in etcd.
    /// </summary>
    [Fact]
    public async Task Promoting_an_automatically_promoted_learner_succeeds()
    {
        var added = _cluster.Processes.CreateMember(_cluster.Processes.Members[0].Program);
        await Members[0].RequireAllAsync(new MemberAddRequest { PeerURLs = { added.Options.PeerUrl } });
        _cluster.Processes.Join(added);
        var members = await Poll.UntilAsync(
            "the learner has its vote",
            async () => await Members[1].MembersAsync() is var all && all.Any(member => member.Name == added.Name && !member.IsLearner)
                ? all
                : null,
            _cluster.Processes.LogTails);

        foreach (var member in members)
        {
            var response = await Members[1].CallAsync(new MemberPromoteRequest { ID = member.ID });
            Assert.Equal(
                member.Name == added.Name ? members.Count : 0,
                response.Split("peerURLs").Length - 1);
        }
    }

    [Fact]
    public async Task Each_member_reports_and_renews_leases()
    {
        await Members[0].CallAsync(new LeaseGrantRequest { ID = Lease, TTL = LeaseSeconds });
        // Ensures that all members have applied the grant.
        await Task.WhenAll(Members.Select(static member => member.CallAsync(new AlarmRequest())));
        Assert.Contains("\"v3LeasesGranted\":true", await Members[0].GetAsync("/netcd/members"), StringComparison.Ordinal);
        await Members[1].CallAsync(new PutRequest { Key = ByteString.CopyFromUtf8("k"), Lease = Lease });
        foreach (var member in Members)
        {
            Assert.Contains(
                $"\"ID\":\"{Lease}\",\"TTL\":\"{LeaseSeconds}\"",
                await member.PostAsync(new LeaseKeepAliveRequest { ID = Lease }),
                StringComparison.Ordinal);
            var time = await member.CallAsync(new LeaseTimeToLiveRequest { ID = Lease, Keys = true });
            Assert.Contains($"\"grantedTTL\": \"{LeaseSeconds}\", \"keys\": [ \"aw==\" ]", time, StringComparison.Ordinal);
            Assert.DoesNotContain("TTL", await member.PostAsync(new LeaseKeepAliveRequest { ID = Lease + 1 }), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Each_member_lists_megabytes_of_keys_attached_to_a_lease()
    {
        await Members[0].CallAsync(new LeaseGrantRequest { ID = Lease, TTL = LeaseSeconds });
        ByteString[] keys = [.. "abc".Select(static letter => ByteString.CopyFromUtf8(new string(letter, 800_000)))];
        foreach (var key in keys)
        {
            await Members[0].CallAsync(new PutRequest { Key = key, Lease = Lease });
        }

        // Ensures that all members have applied the puts.
        await Task.WhenAll(Members.Select(static member => member.CallAsync(new AlarmRequest())));
        foreach (var member in Members)
        {
            var time = await member.CallAsync(new LeaseTimeToLiveRequest { ID = Lease, Keys = true });
            Assert.All(keys, key => Assert.Contains($"\"{key.ToBase64()}\"", time, StringComparison.Ordinal));
        }
    }
}
