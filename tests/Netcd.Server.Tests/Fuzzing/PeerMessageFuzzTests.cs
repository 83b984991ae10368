using System.Buffers;
using System.Text;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Raft.Wire;
using Netcd.Server.Entries;
using Netcd.Server.Tests.Running;
using Netcd.Store.V2;
using Netcd.TestKit;
using Netcd.TestKit.Fuzzing;
using Netcd.Wire;

namespace Netcd.Server.Tests.Fuzzing;

/// <summary>Decodes mutated peer messages and snapshots, and steps them into a follower, a candidate and a leader.</summary>
public sealed class PeerMessageFuzzTests
{
    private static readonly int Members = LongRun.Inputs(inFull: 150, inLongRun: 5000);

    [Fact]
    public async Task A_member_handles_any_message_unless_it_contradicts_the_log()
    {
        var random = new Random(FuzzSeed.Value);
        for (var run = 0; run < Members; run++)
        {
            await using var scripted = await ScriptedMember.StartAsync();
            await TakeRoleAsync(scripted, random.GetItems([RaftRole.Follower, RaftRole.Candidate, RaftRole.Leader], 1)[0]);
            byte[] input = [];
            try
            {
                for (var i = 0; i < 40; i++)
                {
                    input = Encode(ValidMessage(scripted, random));
                    if (TryDecode(input = random.Next(4) == 0 ? input : ProtoMutation.Of(input, random, 20_000)) is { } message)
                    {
                        await scripted.StepAsync(message);
                    }

                    await scripted.TickAsync();
                }
            }
            catch (Exception refusal) when (refusal is EntryNotApplicableException || IsLogConflict(refusal))
            {
                // Raft trusts its leader: to go on after either would lose acknowledged writes.
            }
            catch (Exception failure)
            {
                throw FuzzSeed.Failure(run, input, failure);
            }
        }
    }

    [Fact]
    public async Task A_snapshot_is_installed_or_refused_and_the_member_keeps_running()
    {
        var random = new Random(FuzzSeed.Value);
        var (message, data, backend) = await ValidSnapshotAsync();
        var installed = 0;
        for (var run = 0; run < Members; run++)
        {
            await using var follower = await ScriptedMember.StartAsync();
            var part = random.Next(3);
            var input = part switch
            {
                0 => ProtoMutation.Of(Encode(message), random, growthBytesMax: 2000),
                1 => Encoding.Latin1.GetBytes(TextMutation.OfJson(Encoding.Latin1.GetString(data), random, growthBytesMax: 200_000)),
                _ => BoltMutation.Of(backend, random),
            };
            try
            {
                var received = part == 0 ? TryDecode(input) : message;
                if (received is { Type: MessageType.Snapshot }
                    && await TrySendAsync(follower, received, part == 1 ? input : data, part == 2 ? input : backend))
                {
                    installed += follower.Member.Progress.AppliedIndex == message.Snapshot!.Id.Index ? 1 : 0;
                }

                await follower.TickAsync();
            }
            catch (Exception failure)
            {
                throw FuzzSeed.Failure(run, input, failure);
            }
        }

        Assert.InRange(installed, 1, Members - 1);
    }

    [Theory]
    [InlineData("peerURLs\\\":[", "peerURLs\\\":[5,")]
    [InlineData("\"CurrentIndex\":4", "\"CurrentIndex\":0")]
    public async Task A_snapshot_with_a_malformed_member_or_an_older_v2_index_is_refused(string valid, string replacement)
    {
        var (message, data, backend) = await ValidSnapshotAsync();
        await using var follower = await ScriptedMember.StartAsync();
        var malformed = Encoding.UTF8.GetString(data).Replace(valid, replacement, StringComparison.Ordinal);

        Assert.False(await TrySendAsync(follower, message, Encoding.UTF8.GetBytes(malformed), backend));
        Assert.True(await TrySendAsync(follower, message, data, backend));
    }

    private static bool IsLogConflict(Exception failure) => failure.GetBaseException() is LogConflictException;

    private static async Task<bool> TrySendAsync(ScriptedMember follower, Message message, byte[] data, byte[] backend)
    {
        using MemoryStream dataStream = new(data), backendStream = new(backend);
        try
        {
            await follower.Receiver.ReceiveSnapshotAsync(dataStream, () => message, buffer => backendStream.ReadAsync(buffer), default);
            await MemberLoop.OfTest.WhenIdleAsync();
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task<(Message Message, byte[] Data, byte[] Backend)> ValidSnapshotAsync()
    {
        await using var source = await BackendFuzzTests.FillAsync();
        ArrayBufferWriter<byte> data = new(), backend = new();
        ((V2Store)source.Member.V2Store).Freeze().WriteTo(data);
        (await source.Member.V3.FreezeBackendAsync()).Write(backend);
        var message = new Message
        {
            Type = MessageType.Snapshot,
            From = source.Peers[0],
            To = source.Member.Id,
            Term = source.Last.Term,
            Snapshot = new SnapshotMetadata { Id = source.Last, Voters = [source.Member.Id, .. source.Peers], Learners = [] },
        };
        var text = Encoding.UTF8.GetString(data.WrittenSpan); // Most of the history is empty, and would get most of the mutations.
        text = text.Replace(string.Join(',', Enumerable.Repeat("null", 981)), "null", StringComparison.Ordinal)
            .Replace("\"Capacity\":1000", "\"Capacity\":20", StringComparison.Ordinal);
        return (message, Encoding.UTF8.GetBytes(text), backend.WrittenSpan.ToArray());
    }

    private static async Task TakeRoleAsync(ScriptedMember scripted, RaftRole role)
    {
        var progress = scripted.Member.Progress;
        for (var ticks = 0; progress.Role != role; ticks++)
        {
            Assert.True(ticks < 100, $"The member does not become {role}.");
            await scripted.TickAsync();
            if (progress.Role != role && progress.Role != RaftRole.Follower)
            {
                var isPreVote = progress.Role != RaftRole.Candidate;
                await scripted.StepAsync(new Message
                {
                    Type = isPreVote ? MessageType.PreVoteResponse : MessageType.VoteResponse,
                    From = scripted.Peers[0],
                    Term = progress.Term + (isPreVote ? 1UL : 0),
                });
            }
        }
    }

    private static Message ValidMessage(ScriptedMember scripted, Random random)
    {
        var progress = scripted.Member.Progress;
        var type = random.GetItems(Enum.GetValues<MessageType>(), 1)[0];
        var term = progress.Term + (random.Next(10) == 0 ? 1UL : 0);
        var index = progress.CommitIndex + (ulong)random.Next(3);
        var data = ValidEntries.V2(random, scripted.Peers[0]);
        MemberId[] voters = [scripted.Member.Id, .. scripted.Peers];
        return new Message
        {
            Type = type,
            From = scripted.Peers[random.Next(2)],
            To = scripted.Member.Id,
            Term = type is MessageType.Propose or MessageType.ReadIndex ? 0 : term,
            Previous = new EntryId(index > 3 ? term : 1, index),
            Entries = [new Entry { Type = EntryType.Normal, Id = new EntryId(term, index + 1), Data = data }],
            Commit = progress.CommitIndex + (type == MessageType.Append ? 1UL : 0),
            Snapshot = type != MessageType.Snapshot ? null
                : new SnapshotMetadata { Id = new EntryId(term, index + 9), Voters = [.. voters], Learners = [] },
            Reject = random.Next(4) == 0,
            RejectHint = index,
            Context = new byte[8 * random.Next(3)],
        };
    }

    private static byte[] Encode(Message message)
    {
        var output = new ArrayBufferWriter<byte>();
        MessageCodec.Encode(output, message, Dialect.Etcd34);
        return output.WrittenSpan.ToArray();
    }

    private static Message? TryDecode(byte[] input)
    {
        try
        {
            return MessageCodec.Decode(input);
        }
        catch (WireFormatException)
        {
            return null;
        }
    }
}
