using System.Net;
using Netcd.LoadTest.Grpc;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>A quiet client at each member, on a thread of their own. Together they put 50 times a second, into watched keys.</summary>
internal sealed class QuietWriters
{
    /// <summary>A p99 over less time means little.</summary>
    private const double WindowSecondsMin = 2;

    private readonly EventLoop _loop = new();
    private readonly QuietClient[] _clients;
    private readonly List<(double StartedAt, double? EndedAt)> _puts = [];

    public QuietWriters(IReadOnlyList<IPEndPoint> members, nint context) =>
        _clients = _loop.Run(() => members.Select(_ => new QuietClient(_loop, members, context)).ToArray());

    public long Term => _loop.Run(() => _clients.Max(static client => client.Term));

    /// <summary>Starts a call that is not timed.</summary>
    public Task Begin(string method, byte[] request)
    {
        var done = new TaskCompletionSource();
        _loop.Run(() => _clients[0].Start(method, request, _ => done.SetResult()));
        return done.Task;
    }

    public void Call(string method, byte[] request)
    {
        if (!Begin(method, request).Wait(TimeSpan.FromMinutes(1)))
        {
            throw new TimeoutException($"{method} did not succeed within a minute.");
        }
    }

    /// <param name="choose">Returns the key of the put with a number.</param>
    public void Start(Func<int, Topic> choose) =>
        _loop.Run(() => Array.ForEach(_clients, client => client.Pace = _ => Put(client, choose(_puts.Count))));

    public void Put(Topic topic) => _loop.Run(() => Put(_clients[0], topic));

    /// <summary>Returns the p99 in seconds of the puts that began since a point in time. One that still runs counts its age.</summary>
    public double P99(double since)
    {
        var latencies = _loop.Run(() => _puts.Where(put => put.StartedAt >= since)
            .Select(static put => (put.EndedAt ?? EventLoop.Now) - put.StartedAt).ToArray());
        Array.Sort(latencies);
        return latencies is [] ? double.PositiveInfinity : latencies[(int)Math.Ceiling(0.99 * latencies.Length) - 1];
    }

    /// <summary>Returns the seconds after a point in time from which the p99 is within a limit until now; null if it is not yet.</summary>
    public double? SecondsToRecover(double since, double limit)
    {
        for (var seconds = 0.0; since + seconds + WindowSecondsMin <= EventLoop.Now; seconds += 0.1)
        {
            if (P99(since + seconds) <= limit)
            {
                return seconds;
            }
        }

        return null;
    }

    private void Put(QuietClient client, Topic topic)
    {
        var number = _puts.Count;
        _puts.Add((EventLoop.Now, null));
        byte[] put = [.. topic.Fields, .. ProtoField.Bytes(field: 2, new byte[64]), .. ProtoField.Number(field: 4, 1)];
        client.Start("KV/Put", put, response =>
        {
            _puts[number] = (_puts[number].StartedAt, EventLoop.Now);
            topic.Written = Math.Max(topic.Written, ProtoFields.Find(ProtoFields.Find(response, field: 2).Bytes, field: 4).Number + 1);
        });
    }
}
