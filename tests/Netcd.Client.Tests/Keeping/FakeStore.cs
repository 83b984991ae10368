using System.Collections.Specialized;
using System.Globalization;
using System.Net;
using System.Text;
using System.Web;

namespace Netcd.Client.Tests.Keeping;

/// <summary>The subset of etcd's v2 keys API that locks and elections need. Keys expire in virtual time.</summary>
/// <param name="simulation">Provides the virtual time.</param>
/// <param name="random">Draws the drift of the cluster's clock, which runs up to 1% fast, so that keys expire early.</param>
internal sealed class FakeStore(ClientSimulation simulation, Random random)
{
    private readonly SortedDictionary<string, FakeKey> _keys = new(StringComparer.Ordinal);
    private readonly List<FakeEvent?> _events = []; // Null for a TTL refresh, which watchers do not see.
    private readonly List<FakeWatch> _waiting = [];

    /// <summary>Responds to a request: immediately, or for a watch when its event occurs.</summary>
    public void Handle(HttpMethod method, Uri target, string form, Action<HttpResponseMessage> respond)
    {
        if (target.AbsolutePath is "/health" or "/v2/members/leader")
        {
            respond(new HttpResponseMessage(HttpStatusCode.OK));
            return;
        }

        var key = target.AbsolutePath["/v2/keys".Length..];
        var query = HttpUtility.ParseQueryString(method == HttpMethod.Get || method == HttpMethod.Delete ? target.Query : form);
        if (query["wait"] == "true")
        {
            Wait(int.Parse(query["waitIndex"]!, CultureInfo.InvariantCulture), new FakeWatch(key, query["recursive"] == "true", respond));
            return;
        }

        respond(method.Method switch
        {
            "GET" => List(key),
            "POST" => Write($"{key}/{_events.Count + 1:D20}", query),
            "PUT" => Put(key, query),
            "DELETE" => Delete(key, query),
            _ => throw new NotSupportedException(method.Method),
        });
    }

    private void Wait(int since, FakeWatch watch)
    {
        if (_events.Skip(since - 1).FirstOrDefault(watch.Matches) is { } past)
        {
            watch.Complete(Respond(HttpStatusCode.OK, past.Json));
        }
        else
        {
            _waiting.Add(watch);
        }
    }

    private HttpResponseMessage List(string directory)
    {
        var nodes = _keys.Where(key => key.Key.StartsWith($"{directory}/", StringComparison.Ordinal))
            .Select(key => key.Value.Json(key.Key)).ToArray();
        return nodes.Length == 0
            ? Error(HttpStatusCode.NotFound, 100)
            : Respond(HttpStatusCode.OK,
                $$"""{"action":"get","node":{"key":"{{directory}}","dir":true,"nodes":[{{string.Join(',', nodes)}}]} }""");
    }

    private HttpResponseMessage Put(string key, NameValueCollection form)
    {
        var existing = _keys.GetValueOrDefault(key);
        if (existing is null && (form["prevExist"] == "true" || form["prevValue"] is not null))
        {
            return Error(HttpStatusCode.NotFound, 100);
        }

        if (existing is not null && form["prevExist"] == "false")
        {
            return Error(HttpStatusCode.PreconditionFailed, 105);
        }

        if (form["prevValue"] is { } expected && expected != existing?.Value)
        {
            return Error(HttpStatusCode.PreconditionFailed, 101);
        }

        return Write(key, form);
    }

    private HttpResponseMessage Write(string key, NameValueCollection form)
    {
        var isRefresh = form["refresh"] == "true";
        var index = _events.Count + 1;
        var old = isRefresh ? _keys[key] : null;
        var written = new FakeKey(old?.Value ?? form["value"]!, old?.CreatedIndex ?? index);
        _keys[key] = written;
        Publish(isRefresh ? null : new FakeEvent(key, $$"""{"action":"set","node":{{written.Json(key)}} }"""));
        var timeToLive = TimeSpan.FromSeconds(int.Parse(form["ttl"]!, CultureInfo.InvariantCulture));
        simulation.Schedule(timeToLive * (1 - (random.NextDouble() / 100)), process: null, () =>
        {
            if (_keys.GetValueOrDefault(key) == written)
            {
                Remove(key);
            }
        });
        return Respond(HttpStatusCode.OK, $$"""{"action":"set","node":{{written.Json(key)}} }""");
    }

    private HttpResponseMessage Delete(string key, NameValueCollection query)
    {
        if (_keys.GetValueOrDefault(key) is not { } existing)
        {
            return Error(HttpStatusCode.NotFound, 100);
        }

        if (query["prevValue"] is { } expected && expected != existing.Value)
        {
            return Error(HttpStatusCode.PreconditionFailed, 101);
        }

        return Respond(HttpStatusCode.OK, Remove(key).Json);
    }

    private FakeEvent Remove(string key)
    {
        _keys.Remove(key);
        var removal = new FakeEvent(
            key, $$"""{"action":"delete","node":{"key":"{{key}}","modifiedIndex":{{_events.Count + 1}},"createdIndex":1} }""");
        Publish(removal);
        return removal;
    }

    private void Publish(FakeEvent? change)
    {
        _events.Add(change);
        foreach (var watch in _waiting.Where(watch => watch.Matches(change)).ToArray())
        {
            _waiting.Remove(watch);
            watch.Complete(Respond(HttpStatusCode.OK, change!.Json));
        }
    }

    private HttpResponseMessage Error(HttpStatusCode status, int code) =>
        Respond(status, $$"""{"errorCode":{{code}},"message":"","cause":"","index":{{_events.Count}} }""");

    private HttpResponseMessage Respond(HttpStatusCode status, string body) => new(status)
    {
        Headers = { { "X-Etcd-Index", _events.Count.ToString(CultureInfo.InvariantCulture) } },
        Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body)),
    };

    private sealed record FakeEvent(string Key, string Json);

    private sealed record FakeWatch(string Key, bool IsRecursive, Action<HttpResponseMessage> Complete)
    {
        public bool Matches(FakeEvent? change) => change is not null
            && (change.Key == Key || (IsRecursive && change.Key.StartsWith($"{Key}/", StringComparison.Ordinal)));
    }

    private sealed class FakeKey(string value, int createdIndex)
    {
        public string Value => value;

        public int CreatedIndex => createdIndex;

        public string Json(string key) =>
            $$"""{"key":"{{key}}","value":"{{value}}","createdIndex":{{createdIndex}},"modifiedIndex":{{createdIndex}} }""";
    }
}
