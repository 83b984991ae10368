using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.TestKit.Processes;

namespace Netcd.Transport.Tests;

/// <summary>Two members over loopback: what one sends, the other receives, over a stream or a POST.</summary>
public sealed class ExchangeTests
{
    [Theory]
    [InlineData(Dialect.Etcd23)]
    [InlineData(Dialect.Etcd34)]
    public async Task Messages_keep_their_order_on_their_stream(Dialect dialect)
    {
        await using var pair = await PeerPair.StartAsync(dialect);
        await pair.UntilStreamsAreUpAsync();
        for (var i = 1UL; i <= 1000; i++)
        {
            pair.Left.Transport.Send(
            [
                pair.FromLeft(MessageType.Heartbeat) with { Commit = i },
                Append(pair, previousIndex: i),
            ]);
        }

        await Poll.UntilAsync("all has come", () => pair.RightReceiver.Messages.Count == 2000);
        var expected = Enumerable.Range(1, 1000).Select(i => (ulong)i);
        Assert.Equal(expected, Received(pair, MessageType.Heartbeat).Select(message => message.Commit));
        Assert.Equal(expected, Received(pair, MessageType.Append).Select(message => message.Previous.Index));
        Assert.Equal(1000UL, pair.Left.Transport.Statistics.Sent.Count);
        Assert.Equal(1000UL, pair.Right.Transport.Statistics.Received.Count);
        var follower = Assert.Single(pair.Left.Transport.Statistics.Followers());
        await Poll.UntilAsync("all appends are counted", () =>
            pair.Left.Transport.Statistics.Followers()[0].SuccessCount == 1000);
        Assert.Equal(pair.Right.Options.Id, follower.Member);
        Assert.Equal(0UL, follower.FailCount);
    }

    [Fact]
    public async Task A_member_that_has_not_dialed_is_reached_by_POST()
    {
        var receiver = new RecordingReceiver();
        await using var right = await PeerHost.StartAsync(PeerHost.OptionsOf(member: 0xb, PeerHost.NewUrl()), receiver);
        await using var left = await PeerHost.StartAsync(
            PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()), new RecordingReceiver());
        left.Transport.AddPeer(right.Options.Id, ["http://127.0.0.1:1", right.Options.PeerUrls[0]]);

        // The first URL is dead. The first request that fails on it switches all requests to the next one.
        await Poll.UntilAsync("a message has come", () =>
        {
            left.Transport.Send([new Message
            {
                Type = MessageType.Vote, From = left.Options.Id, To = right.Options.Id, Term = 3,
            }]);
            return receiver.Messages.Count > 0;
        });
        Assert.Equal(3UL, receiver.Messages.First().Term);
        Assert.True(left.Log.Has("connection refused; nothing listens there"), left.Log.All);
    }

    [Fact]
    public async Task An_unknown_peer_is_reached_at_the_URLs_that_it_sent()
    {
        var (left, right) = (new RecordingReceiver(), new RecordingReceiver());
        await using var known = await PeerHost.StartAsync(PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()), left);
        await using var unknown = await PeerHost.StartAsync(PeerHost.OptionsOf(member: 0xb, PeerHost.NewUrl()), right);
        unknown.Transport.AddPeer(known.Options.Id, known.Options.PeerUrls);
        await Poll.UntilAsync("a response has come", () =>
        {
            known.Transport.Send([new Message
            {
                Type = MessageType.AppendResponse, From = known.Options.Id, To = unknown.Options.Id, Term = 1,
            }]);
            return right.Messages.Count > 0;
        });
        Assert.True(unknown.Log.Has("failed to find local node b; it has yet to learn"), unknown.Log.All);
    }

    [Fact]
    public async Task A_restarted_member_is_redialed()
    {
        var url = PeerHost.NewUrl();
        var receiver = new RecordingReceiver();
        await using var left = await PeerHost.StartAsync(PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()), receiver);
        left.Transport.AddPeer(new MemberId(0xb), [url]);
        for (var run = 1; run <= 2; run++)
        {
            await using var right = await PeerHost.StartAsync(
                PeerHost.OptionsOf(member: 0xb, url), new RecordingReceiver());
            right.Transport.AddPeer(left.Options.Id, left.Options.PeerUrls);
            await Poll.UntilAsync("it is active", () => left.Transport.ActiveSince(right.Options.Id) is not null);
            var before = receiver.Messages.Count;
            await Poll.UntilAsync("a message comes", () =>
            {
                right.Transport.Send([new Message
                {
                    Type = MessageType.Heartbeat, From = right.Options.Id, To = left.Options.Id, Term = 1,
                }]);
                return receiver.Messages.Count > before;
            });
        }
    }

    [Fact]
    public async Task A_refused_redial_is_reported_once_for_each_broken_stream()
    {
        var receiver = new RecordingReceiver();
        var options = PeerHost.OptionsOf(member: 0xb, PeerHost.NewUrl());
        await using var left = await PeerHost.StartAsync(PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()), receiver);
        left.Transport.AddPeer(options.Id, options.PeerUrls);
        await Poll.UntilAsync("a dial is refused", () => left.Log.Has("connection refused"));
        Assert.Empty(receiver.Refusals); // It has never run.

        for (var run = 1; run <= 2; run++)
        {
            await using (var right = await PeerHost.StartAsync(options, new RecordingReceiver()))
            {
                right.Transport.AddPeer(left.Options.Id, left.Options.PeerUrls);
                await Poll.UntilAsync("both streams are up", () =>
                    left.Log.Count("established a TCP streaming connection with peer b (stream Message reader)") == run
                    && left.Log.Count("established a TCP streaming connection with peer b (stream MsgApp v2 reader)") == run);
                Assert.Equal(2 * (run - 1), receiver.Refusals.Count);
            }

            await Poll.UntilAsync("both streams report", () => receiver.Refusals.Count >= 2 * run);
        }

        Assert.Equal(Enumerable.Repeat(options.Id, 4), receiver.Refusals);
    }

    [Fact]
    public async Task A_message_that_the_receiver_rejects_is_dropped_and_logged()
    {
        await using var pair = await PeerPair.StartAsync(Dialect.Etcd34);
        await pair.UntilStreamsAreUpAsync();
        pair.RightReceiver.Accepts = message => message.Type != MessageType.Propose;
        for (var i = 0; i < 100; i++)
        {
            pair.Left.Transport.Send([pair.FromLeft(MessageType.Propose)]);
        }

        pair.Left.Transport.Send([pair.FromLeft(MessageType.Heartbeat)]);
        await Poll.UntilAsync("the heartbeat has come", () => pair.RightReceiver.Messages.Count == 1);
        Assert.Equal(1, pair.Right.Log.Count("from a since receiving buffer is full"));
    }

    [Fact]
    public async Task A_removed_member_learns_of_its_removal()
    {
        var removed = new RecordingReceiver();
        await using var left = await PeerHost.StartAsync(
            PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()),
            new RecordingReceiver { Removed = [new MemberId(0xb)] });
        await using var right = await PeerHost.StartAsync(PeerHost.OptionsOf(member: 0xb, PeerHost.NewUrl()), removed);
        right.Transport.AddPeer(left.Options.Id, left.Options.PeerUrls);
        await Poll.UntilAsync("it knows", () => removed.IsOwnRemovalReported);
        await Poll.UntilAsync("it logs why", () => right.Log.Has("the member has been permanently removed from the cluster"));
    }

    [Fact]
    public async Task Removing_a_member_closes_its_streams_and_drops_its_statistics()
    {
        await using var pair = await PeerPair.StartAsync(Dialect.Etcd34);
        await pair.UntilStreamsAreUpAsync();
        pair.Left.Transport.RemovePeer(pair.Right.Options.Id);
        await Poll.UntilAsync("the other end sees it", () =>
            pair.Right.Log.Has("lost the TCP streaming connection with peer a (stream Message reader)"));
        Assert.Empty(pair.Left.Transport.Statistics.Followers());
        Assert.Null(pair.Left.Transport.ActiveSince(pair.Right.Options.Id));
    }

    private static IEnumerable<Message> Received(PeerPair pair, MessageType type) =>
        pair.RightReceiver.Messages.Where(message => message.Type == type);

    private static Message Append(PeerPair pair, ulong previousIndex) => pair.FromLeft(MessageType.Append) with
    {
        Previous = new EntryId(Term: 1, previousIndex),
        Entries =
        [
            new Entry { Type = EntryType.Normal, Id = new EntryId(Term: 1, previousIndex + 1), Data = new byte[100] },
        ],
    };
}
