using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.Cluster;

/// <summary>Three netcds: whichever a client asks, it is served alike.</summary>
[Trait("Takes", "Long")]
public sealed class ClusterTests : IAsyncLifetime, IDisposable
{
    private const long Lease = 7;
    private const long LeaseSeconds = 600;

    private readonly TemporaryDirectory _directory = new();
    private V3Server[] _members = [];

    public async Task InitializeAsync() => _members = await V3Server.FoundAsync(
        electionMs: 3000, // Three processes on a busy machine must not lose their leader.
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
    public async Task A_write_at_one_member_is_read_at_the_others()
    {
        for (var i = 0; i < _members.Length; i++)
        {
            var put = new PutRequest { Key = ByteString.CopyFromUtf8("k"), Value = ByteString.CopyFromUtf8($"v{i}") };
            Assert.Contains($"\"revision\": \"{i + 2}\"", await _members[i].CallAsync(put), StringComparison.Ordinal);
            var read = await _members[(i + 1) % _members.Length].CallAsync(new RangeRequest { Key = put.Key });
            Assert.Contains(put.Value.ToBase64(), read, StringComparison.Ordinal);
        }
    }

    /// <summary>Scripts ask for the vote of a learner until they are told that it has one. Who never was a learner is refused, as in etcd.</summary>
    [Fact]
    public async Task A_learner_that_got_its_vote_unasked_may_be_promoted_once_more()
    {
        using var added = await _members[0].AddLearnerAsync(_directory.Child("4"));
        var members = await Poll.UntilAsync(
            "the learner has its vote",
            async () => await _members[1].MembersAsync() is var all && all.Any(static member => member.IsLearner) ? null : all,
            explain: static () => "");

        foreach (var member in members)
        {
            var answer = await _members[1].CallAsync(new MemberPromoteRequest { ID = member.ID });
            Assert.Equal(
                member.Name == "added" ? members.Count : 0,
                answer.Split("peerURLs").Length - 1);
        }
    }

    [Fact]
    public async Task Each_member_knows_leases_and_has_them_live_on()
    {
        await _members[0].CallAsync(new LeaseGrantRequest { ID = Lease, TTL = LeaseSeconds });
        await Task.WhenAll(_members.Select(static member => member.CallAsync(new AlarmRequest()))); // All have applied the grant then.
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
    public async Task Each_member_lists_keys_of_a_lease_that_take_megabytes()
    {
        await _members[0].CallAsync(new LeaseGrantRequest { ID = Lease, TTL = LeaseSeconds });
        ByteString[] keys = [.. "abc".Select(static letter => ByteString.CopyFromUtf8(new string(letter, 800_000)))];
        foreach (var key in keys)
        {
            await _members[0].CallAsync(new PutRequest { Key = key, Lease = Lease });
        }

        await Task.WhenAll(_members.Select(static member => member.CallAsync(new AlarmRequest()))); // All have applied the puts then.
        foreach (var member in _members)
        {
            var time = await member.CallAsync(new LeaseTimeToLiveRequest { ID = Lease, Keys = true });
            Assert.All(keys, key => Assert.Contains($"\"{key.ToBase64()}\"", time, StringComparison.Ordinal));
        }
    }
}
