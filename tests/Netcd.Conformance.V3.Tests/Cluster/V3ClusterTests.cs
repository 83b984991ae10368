using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Cluster;

/// <summary>Tests that every member of a three-member cluster serves v3 clients the same way.</summary>
[Trait("Takes", "Long")]
public sealed class V3ClusterTests : IAsyncLifetime, IDisposable
{
    private const long Lease = 7;
    private const long LeaseSeconds = 600;

    private readonly TemporaryDirectory _directory = new();
    private V3Server[] _members = [];

    public async Task InitializeAsync() => _members = await V3Server.StartClusterAsync(
        electionMs: 3000, // Long enough to keep the leader on a busy machine.
        _directory.Child("1"),
        _directory.Child("2"),
        _directory.Child("3"));

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose()
    {
        Array.ForEach(_members, static member => member.Dispose());
        _directory.Dispose();
    }

    [Fact]
    public async Task A_write_on_one_member_is_readable_on_the_others()
    {
        for (var i = 0; i < _members.Length; i++)
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8($"v{i}") };
            Assert.Contains($"\"revision\": \"{i + 2}\"", await _members[i].CallAsync(put), StringComparison.Ordinal);
            var read = await _members[(i + 1) % _members.Length].CallAsync(new RangeRequest { Key = put.Key });
            Assert.Contains(put.Value.ToBase64(), read, StringComparison.Ordinal);
        }
    }

    /// <summary>
    /// Scripts retry the promotion of a learner until it succeeds. Promoting a member that was never a learner fails, as in etcd.
    /// </summary>
    [Fact]
    public async Task Promoting_an_automatically_promoted_learner_succeeds()
    {
        using var added = await _members[0].AddLearnerAsync(_directory.Child("4"));
        var members = await Poll.UntilAsync(
            "the learner has its vote",
            async () => await _members[1].MembersAsync() is var all && all.Any(static member => member.IsLearner) ? null : all,
            explain: static () => "");

        foreach (var member in members)
        {
            var response = await _members[1].CallAsync(new MemberPromoteRequest { ID = member.ID });
            Assert.Equal(
                member.Name == "added" ? members.Count : 0,
                response.Split("peerURLs").Length - 1);
        }
    }

    [Fact]
    public async Task Each_member_reports_and_renews_leases()
    {
        await _members[0].CallAsync(new LeaseGrantRequest { ID = Lease, TTL = LeaseSeconds });
        // Ensures that all members have applied the grant.
        await Task.WhenAll(_members.Select(static member => member.CallAsync(new AlarmRequest())));
        Assert.Contains("\"v3LeasesGranted\":true", await _members[0].GetAsync("/netcd/members"), StringComparison.Ordinal);
        await _members[1].CallAsync(new PutRequest { Key = ByteString.CopyFromUtf8("k"), Lease = Lease });
        foreach (var member in _members)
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
        await _members[0].CallAsync(new LeaseGrantRequest { ID = Lease, TTL = LeaseSeconds });
        ByteString[] keys = [.. "abc".Select(static letter => ByteString.CopyFromUtf8(new string(letter, 800_000)))];
        foreach (var key in keys)
        {
            await _members[0].CallAsync(new PutRequest { Key = key, Lease = Lease });
        }

        // Ensures that all members have applied the puts.
        await Task.WhenAll(_members.Select(static member => member.CallAsync(new AlarmRequest())));
        foreach (var member in _members)
        {
            var time = await member.CallAsync(new LeaseTimeToLiveRequest { ID = Lease, Keys = true });
            Assert.All(keys, key => Assert.Contains($"\"{key.ToBase64()}\"", time, StringComparison.Ordinal));
        }
    }
}
