using Netcd.Api.V3;
using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Watching;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Clients.V3;

/// <summary>What a member serves to clients of the v3 API, without the connections.</summary>
internal sealed class V3Calls
{
    /// <summary>Runs are short: with the usual limits no watch would need a second batch to catch up, and no queue would fill.</summary>
    public static readonly V3Options Options =
        new() { WatchRevisionsAtOnceMax = 3, WatchesCaughtUpAtOnceMax = 2, WatchQueueBytesMax = 1000, WatchesPerStreamMax = 8 };

    private readonly Member _member;
    private readonly AnswerHeaders _headers;

    public V3Calls(Member member)
    {
        (_member, _headers) = (member, new AnswerHeaders(member));
        var quota = new Quota(member);
        Keys = new KeyCalls(member, _headers, quota, Options);
        Leases = new LeaseCalls(member, _headers, Keys, quota);
    }

    public KeyCalls Keys { get; }

    public LeaseCalls Leases { get; }

    /// <param name="sendAsync">Gets the answers.</param>
    public WatchStream Watch(Func<WatchResponse, Task> sendAsync)
    {
        var watches = new WatchSet(_member.V3, Options);
        return new(
            watches,
            _member.V3.Revisions,
            new WatchHistory(_member.V3.Revisions, Options),
            new WatchAnswers(_headers, _member.V3.KeyCounts, watches, new DecodedAnswers(sendAsync), Options.MessageBytesMax),
            Options,
            _member.Clock);
    }
}
