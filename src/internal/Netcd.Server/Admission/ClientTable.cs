using System.Collections.Concurrent;
using System.Net;
using Microsoft.Extensions.Logging;

namespace Netcd.Server.Admission;

/// <summary>The clients of both APIs: who they are, what they use, and whether they compete. Thread-safe.</summary>
public sealed class ClientTable
{
    /// <summary>Further clients count as one.</summary>
    internal const int ClientsMax = 1024;

    private const int IdleSweepsMax = 10;
    private const int SweepPeriods = 60;

    private readonly ConcurrentDictionary<ClientKey, TrackedClient> _clients = new();
    private readonly TrackedClient _others = new("other clients");
    private readonly int _periodTicks;
    private TrackedClient? _last; // A race only moves the start of a contention by a request.
    private volatile int _contendedTicks;
    private int _count;
    private int _ticksSinceSweep;

    /// <param name="periodTicks">How long a contention lasts after its last sign.</param>
    /// <param name="time">The clock of the rate limits.</param>
    /// <param name="logger">Logs who is beyond a limit.</param>
    internal ClientTable(int periodTicks, TimeProvider time, ILogger logger) =>
        (_periodTicks, Limits) = (periodTicks, new ClientLimits(time, logger));

    public ClientLimits Limits { get; }

    public int Count => Volatile.Read(ref _count);

    /// <summary>Whether a flood would delay somebody else now.</summary>
    internal bool IsContended => _contendedTicks > 0;

    /// <summary>Finds the client of a request. Allocates only for a new client.</summary>
    /// <param name="user">The verified user, if any.</param>
    /// <param name="certificate">The common name of the caller's own verified certificate, if any.</param>
    /// <param name="remote">The caller's end of the connection.</param>
    /// <param name="isMetered">Whether the request takes its turn and counts toward rate limits.</param>
    public Requester Identify(string? user, string? certificate, EndPoint? remote, bool isMetered)
    {
        var from = remote as IPEndPoint;
        var key = user is not null ? new ClientKey(user, Certificate: null, Address: default)
            : !string.IsNullOrEmpty(certificate) ? new ClientKey(User: null, certificate, Address: default)
            : new ClientKey(User: null, Certificate: null, from is null ? default : LoginOrigin.Of(from.Address));
        var client = _clients.TryGetValue(key, out var known) ? known : Add(key, from?.Address);
        if (_last != client)
        {
            if (_last is not null)
            {
                ReportContention();
            }

            _last = client;
        }

        var connection = (from?.Port ?? 0) % ClientWrites.ConnectionSlots;
        return new Requester(client, connection, Limits.Find(user, certificate, from?.Address), isMetered);
    }

    /// <summary>Keeps floods out of the log for a while, because of a request that must not wait behind one.</summary>
    public void ReportContention()
    {
        if (_contendedTicks != _periodTicks)
        {
            _contendedTicks = _periodTicks;
        }
    }

    /// <summary>Returns the usage of all clients, that with the most requests first.</summary>
    public IReadOnlyList<ClientUsage> ReadUsage() =>
    [
        .. _clients.Values.Append(_others).Select(static client => client.ReadUsage())
            .Where(static usage => usage.Requests > 0).OrderByDescending(static usage => usage.Requests),
    ];

    /// <summary>Ends a contention in time, and forgets idle clients. Driver thread.</summary>
    internal void Tick()
    {
        _contendedTicks = Math.Max(_contendedTicks - 1, 0);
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
        var added = new TrackedClient(name);
        var client = _clients.GetOrAdd(key, added);
        if (client == added)
        {
            Interlocked.Increment(ref _count);
        }

        return client;
    }
}
