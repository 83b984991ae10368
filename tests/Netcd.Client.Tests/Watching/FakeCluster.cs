using System.Globalization;
using System.Net;
using System.Text;
using System.Web;

namespace Netcd.Client.Tests.Watching;

/// <summary>
/// An in-memory fake of etcd's v2 keys API with three members. Each can lag, drop connections, freeze or be partitioned, and keeps only
/// recent events. Everything runs on the test thread.
/// </summary>
internal sealed class FakeCluster : HttpMessageHandler
{
    public const int HistoryCapacity = 20;
    private const string Prefix = "/v2/keys";

    private readonly List<Change> _log = [];
    private readonly FakeMember[] _members = [new(), new(), new()];

    public static IReadOnlyList<Uri> Endpoints { get; } = [new("http://m0:1"), new("http://m1:1"), new("http://m2:1")];

    /// <summary>All changes. The index of each is its 1-based position.</summary>
    public IReadOnlyList<Change> Log => _log;

    /// <summary>Returns the keys as of an index.</summary>
    public Dictionary<string, string> ContentAt(int index)
    {
        var content = new Dictionary<string, string>();
        foreach (var change in _log.Take(index))
        {
            if (change.Value is { } value)
            {
                content[change.Key] = value;
            }
            else
            {
                content.Remove(change.Key);
            }
        }

        return content;
    }

    /// <summary>Writes a key, or deletes it if <paramref name="value"/> is null.</summary>
    public void Write(string key, string? value) => _log.Add(new Change(key, value));

    /// <summary>Applies up to the given number of committed changes on a member, and completes the long polls that wait for them.</summary>
    public void Apply(int member, int maxChanges)
    {
        var target = _members[member];
        for (var left = Math.Min(maxChanges, _log.Count - target.Applied); left > 0 && target.IsHealthy; left--)
        {
            target.Applied++;
            foreach (var poll in target.Polls.Where(poll => poll.Matches(_log[target.Applied - 1], target.Applied)).ToArray())
            {
                target.Polls.Remove(poll);
                poll.Completion.SetResult(Respond(HttpStatusCode.OK, target.Applied, EventJson(target.Applied)));
            }
        }
    }

    /// <summary>Closes all connections of a member and refuses new ones until it recovers.</summary>
    /// <param name="member">The member's index.</param>
    /// <param name="cleanly">Whether long polls get the empty response of a graceful stop instead of an error.</param>
    public void Fail(int member, bool cleanly)
    {
        _members[member].IsUp = false;
        foreach (var poll in _members[member].Polls.ToArray())
        {
            _members[member].Polls.Remove(poll);
            if (cleanly)
            {
                poll.Completion.SetResult(Respond(HttpStatusCode.OK, _members[member].Applied, ""));
            }
            else
            {
                poll.Completion.SetException(new HttpRequestException(HttpRequestError.ResponseEnded));
            }
        }

        _members[member].Wake(request => request.TrySetException(new HttpRequestException(HttpRequestError.ResponseEnded)));
    }

    /// <summary>Freezes a member, like SIGSTOP: it accepts connections and requests but does not respond.</summary>
    public void Freeze(int member) => _members[member].IsFrozen = true;

    /// <summary>Partitions a member from the others: it still responds, but receives no changes and has no leader.</summary>
    public void Isolate(int member) => _members[member].IsIsolated = true;

    public void Recover(int member)
    {
        var target = _members[member];
        (target.IsUp, target.IsFrozen, target.IsIsolated) = (true, false, false);
        target.Wake(request => request.TrySetResult());
    }

    /// <summary>The number of upcoming watch responses from history to drop.</summary>
    public int ResponsesToDrop { get; set; }

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var member = _members[request.RequestUri!.Host[1] - '0'];
        if (!member.IsUp)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, "refused");
        }

        if (member.IsFrozen)
        {
            return SendLaterAsync(member, request, cancellationToken);
        }

        if (request.RequestUri.AbsolutePath == "/v2/members/leader")
        {
            return Task.FromResult(
                Respond(HasQuorum(member) ? HttpStatusCode.OK : HttpStatusCode.ServiceUnavailable, member.Applied, "{}"));
        }

        var query = HttpUtility.ParseQueryString(request.RequestUri.Query);
        var key = request.RequestUri.AbsolutePath[Prefix.Length..];
        return query["wait"] == "true"
            ? Poll(member, key, int.Parse(query["waitIndex"]!, CultureInfo.InvariantCulture), cancellationToken)
            : Task.FromResult(Read(member, key));
    }

    private async Task<HttpResponseMessage> SendLaterAsync(
        FakeMember member, HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var awake = new TaskCompletionSource(); // Continuations run inline, on the test thread.
        using var registration = cancellationToken.Register(() => awake.TrySetCanceled(cancellationToken));
        member.Backlog.Add(awake);
        await awake.Task;
        return await SendAsync(request, cancellationToken);
    }

    private bool HasQuorum(FakeMember target) => !target.IsIsolated && _members.Count(member => member.IsHealthy) >= 2;

    private Task<HttpResponseMessage> Poll(FakeMember member, string key, int since, CancellationToken cancellationToken)
    {
        var oldest = Math.Max(member.Applied - HistoryCapacity + 1, 1);
        if (since < oldest)
        {
            return Task.FromResult(Respond(
                HttpStatusCode.BadRequest, member.Applied, $$"""{"errorCode":401,"message":"","cause":"","index":{{member.Applied}} }"""));
        }

        var poll = new OpenPoll(key, since);
        for (var index = since; index <= member.Applied; index++)
        {
            if (poll.Matches(_log[index - 1], index))
            {
                return ResponsesToDrop-- > 0
                    ? throw new HttpRequestException(HttpRequestError.ResponseEnded)
                    : Task.FromResult(Respond(HttpStatusCode.OK, member.Applied, EventJson(index)));
            }
        }

        member.Polls.Add(poll);
        cancellationToken.Register(() =>
        {
            if (member.Polls.Remove(poll))
            {
                poll.Completion.SetCanceled(cancellationToken);
            }
        });
        return poll.Completion.Task;
    }

    /// <summary>A quorum read: returns the committed state, whatever the member has applied.</summary>
    private HttpResponseMessage Read(FakeMember target, string key)
    {
        if (!HasQuorum(target))
        {
            return Respond(HttpStatusCode.InternalServerError, 0, """{"errorCode":300,"message":"","cause":"","index":0}""");
        }

        var nodes = ContentAt(_log.Count).Where(pair => pair.Key.StartsWith($"{key}/", StringComparison.Ordinal))
            .Select(pair => $$"""{"key":"{{pair.Key}}","value":"{{pair.Value}}","modifiedIndex":1,"createdIndex":1}""").ToArray();
        return nodes.Length == 0
            ? Respond(HttpStatusCode.NotFound, _log.Count, $$"""{"errorCode":100,"message":"","cause":"","index":{{_log.Count}} }""")
            : Respond(
                HttpStatusCode.OK, _log.Count,
                $$"""{"action":"get","node":{"key":"{{key}}","dir":true,"nodes":[{{string.Join(',', nodes)}}]} }""");
    }

    private string EventJson(int index) => _log[index - 1] is { Value: { } value } change
        ? $$"""{"action":"set","node":{"key":"{{change.Key}}","value":"{{value}}","modifiedIndex":{{index}},"createdIndex":{{index}} } }"""
        : $$"""{"action":"delete","node":{"key":"{{_log[index - 1].Key}}","modifiedIndex":{{index}},"createdIndex":1} }""";

    private static HttpResponseMessage Respond(HttpStatusCode status, int index, string body) => new(status)
    {
        Headers = { { "X-Etcd-Index", index.ToString(CultureInfo.InvariantCulture) } },
        Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body)),
    };

    /// <summary>A write of a key, or a deletion if the value is null.</summary>
    internal sealed record Change(string Key, string? Value);

    private sealed class FakeMember
    {
        public int Applied { get; set; }

        public bool IsUp { get; set; } = true;

        public bool IsFrozen { get; set; }

        public bool IsIsolated { get; set; }

        public bool IsHealthy => IsUp && !IsFrozen && !IsIsolated;

        public List<OpenPoll> Polls { get; } = [];

        /// <summary>The requests that arrived while the member was frozen.</summary>
        public List<TaskCompletionSource> Backlog { get; } = [];

        public void Wake(Action<TaskCompletionSource> complete)
        {
            TaskCompletionSource[] backlog = [.. Backlog];
            Backlog.Clear();
            Array.ForEach(backlog, complete);
        }
    }

    private sealed class OpenPoll(string key, int since)
    {
        public TaskCompletionSource<HttpResponseMessage> Completion { get; } = new(); // Continuations run inline, on the test thread.

        public bool Matches(Change change, int index) =>
            index >= since && change.Key.StartsWith($"{key}/", StringComparison.Ordinal);
    }
}
