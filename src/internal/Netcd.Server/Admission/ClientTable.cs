using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Admission;

/// <summary>The clients of both APIs: who they are, what they use, and whether they compete. Thread-safe.</summary>
public sealed class ClientTable
{
    /// <summary>Further clients count as one.</summary>
    internal const int ClientsMax = 1024;

    private const int IdleSweepsMax = 10;
    private const int SweepPeriods = 60;

    private readonly ConcurrentDictionary<ClientKey, TrackedClient> _clients = new();
    private readonly TrackedClient _others;
    private readonly ReadScheduler _reads;
    private readonly int _periodTicks;
    private readonly ILogger _logger;
    private long? _loggedAt;
    private int _count;
    private int _ticksSinceSweep;

    /// <param name="periodTicks">The ticks of an election timeout.</param>
    /// <param name="threads">Runs the queued reads.</param>
    /// <param name="time">The clock of the rate limits.</param>
    /// <param name="logger">Logs whose requests are queued, or who is beyond a limit.</param>
    internal ClientTable(int periodTicks, IMemberThreads threads, TimeProvider time, ILogger logger)
    {
        (_periodTicks, _logger) = (periodTicks, logger);
        Limits = new ClientLimits(time, logger);
        Contention = new Contention(periodTicks);
        _reads = new ReadScheduler(Contention, threads);
        _others = new TrackedClient("other clients", _reads);
    }

    public ClientLimits Limits { get; }

    internal GuardCounters? Guards
    {
        get => Limits.Guards;
        init => Limits.Guards = value;
    }

    public int Count => Volatile.Read(ref _count);

    internal Contention Contention { get; }

    /// <summary>Finds the client of a request. Allocates only for a new client.</summary>
    /// <param name="user">The verified user, if any.</param>
    /// <param name="certificate">The common name of the connection's verified certificate, if any. A proxy's counts too.</param>
    /// <param name="remote">The caller's end of the connection.</param>
    /// <param name="isMetered">Whether the request takes its turn and counts toward rate limits.</param>
    public Requester Identify(string? user, string? certificate, EndPoint? remote, bool isMetered)
    {
        var from = remote as IPEndPoint;
        var key = ClientKey.Of(user, certificate, from);
        var client = _clients.TryGetValue(key, out var known) ? known : Add(key, from?.Address);
        var requester = new Requester(client, from?.Port ?? 0, Limits.Find(user, certificate, from?.Address), isMetered);
        Contention.OnRequest(client, requester.Connection);
        return requester;
    }

    /// <summary>Queues heavy clients for a while, because of a request that must not wait behind one.</summary>
    public void ReportContention() => Contention.Report();

    /// <summary>Returns the usage of all clients, that with the most requests first.</summary>
    public IReadOnlyList<ClientUsage> ReadUsage() =>
    [
        .. _clients.Values.Append(_others).Select(static client => client.ReadUsage())
            .Where(static usage => usage.Requests > 0).OrderByDescending(static usage => usage.Requests),
    ];

    /// <summary>Logs the client whose requests are queued most, unless that was done recently. Driver thread.</summary>
    internal void LogQueued((object Client, int Count) longest)
    {
        Guards?.Report(Guard.Fairness);
        if (_loggedAt is not { } loggedAt || Limits.Time.GetElapsedTime(loggedAt) >= ClientLimits.LogInterval)
        {
            _loggedAt = Limits.Time.GetTimestamp();
            MemberLog.HeldBack(_logger, ((TrackedClient)longest.Client).Name, longest.Count);
        }
    }

    /// <summary>Ends a contention in time, and forgets idle clients. Driver thread.</summary>
    internal void Tick()
    {
        Contention.Tick();
        if (_reads.Tick() is { } longest)
        {
            LogQueued(longest);
        }

        if (++_ticksSinceSweep < SweepPeriods * _periodTicks)
        {
            return;
        }

        _ticksSinceSweep = 0;
        var idleSweepsMax = Count >= ClientsMax ? 1 : IdleSweepsMax;
        foreach (var (key, client) in _clients)
        {
            if (client.Sweep() >= idleSweepsMax && _clients.TryRemove(key, out _))
            {
                Interlocked.Decrement(ref _count);
            }
        }
    }

    private TrackedClient Add(ClientKey key, IPAddress? address)
    {
        if (Count >= ClientsMax)
        {
            return _others;
        }

        var name = key.User is { } user ? $"user {user}"
            : key.Certificate is { } certificate ? $"certificate {certificate}"
            : $"address {(address is { IsIPv4MappedToIPv6: true } ? address.MapToIPv4() : address)?.ToString() ?? "unknown"}";
        var added = new TrackedClient(name, _reads);
        var client = _clients.GetOrAdd(key, added);
        if (client == added)
        {
            Interlocked.Increment(ref _count);
        }

        return client;
    }
}
