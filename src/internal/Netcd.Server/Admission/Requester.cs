using Netcd.Server.Scheduling;
using Netcd.Server.Time;

namespace Netcd.Server.Admission;

/// <summary>Who has sent a request. The default is the member itself, which is neither counted nor limited.</summary>
/// <remarks>A refusal is returned as the message for the client, and null admits.</remarks>
public readonly record struct Requester
{
    /// <summary>A request costs its size plus this: handling it takes about as long as handling so many bytes.</summary>
    internal const long RequestCost = 2048;

    private readonly LimitAccount? _account;
    private readonly int _port;

    internal Requester(TrackedClient client, int port, LimitAccount? account, bool isMetered) =>
        (Client, _port, _account, IsMetered) = (client, port, account, isMetered);

    public bool IsClient => Client is not null;

    /// <summary>Whether the request takes its turn and counts toward rate limits.</summary>
    public bool IsMetered { get; init; }

    /// <summary>Whether it reads a range of keys. A get that was charged as much would wait for all lists of its client.</summary>
    public bool IsList { get; init; }

    /// <summary>The request, if it is timed.</summary>
    public TimedRequest? Request { get; init; }

    /// <summary>
    /// Canceled once the client has left, for a write whose wait cannot be canceled. The write is then dropped if it waits for a
    /// leader, and is not proposed again if it is lost.
    /// </summary>
    public CancellationToken Left { get; init; }

    internal TrackedClient? Client { get; }

    /// <summary>Its slot in tables of a fixed size. Reads queue by port instead, or a get would wait for the lists in its slot.</summary>
    internal int Connection => _port % ClientWrites.ConnectionSlots;

    /// <summary>Counts a request with its key and size, and checks the rate limits.</summary>
    public string? Admit(ReadOnlySpan<byte> key, long bytes)
    {
        if (Client is not { } client)
        {
            return null;
        }

        client.CountRequest(key);
        client.CountBytes(bytes);
        return IsMetered ? _account?.AdmitRequest(client, bytes) : null;
    }

    /// <summary>Completes when a read may run.</summary>
    public Task WaitForReadTurnAsync() => WaitForChunkTurnAsync(Client?.Reads.EstimateBytes(IsList) ?? 0);

    /// <summary>Completes when a further chunk of a large response may be encoded.</summary>
    public Task WaitForChunkTurnAsync(int bytes) => IsMetered && Client is { } client
        ? client.Reads.Scheduler.WaitForTurnAsync(client, _port, RequestCost + bytes)
        : Task.CompletedTask;

    /// <summary>Counts the size of a response. It is sent whatever the limit, and later requests pay for it.</summary>
    public void CountResponse(long bytes)
    {
        Client?.CountBytes(bytes);
        if (IsMetered)
        {
            Client?.Reads.OnResponse(bytes, IsList);
            _account?.ChargeBytes(bytes);
        }
    }

    public void CountTime(TimeSpan time) => Client?.CountTime(time);

    /// <summary>Counts a watch. If it is admitted, call <see cref="EndWatch"/> later.</summary>
    public string? AdmitWatch()
    {
        if (Client is { } client && _account?.AdmitWatch(client) is { } refusal)
        {
            return refusal;
        }

        Client?.AddWatches(1);
        return null;
    }

    public void EndWatch()
    {
        Client?.AddWatches(-1);
        _account?.EndWatch();
    }

    /// <summary>Counts a lease grant. If it is admitted, call <see cref="EndGrant"/> whatever its outcome.</summary>
    /// <param name="exists">Whether the lease with an ID still exists.</param>
    public string? AdmitGrant(Predicate<long> exists) => Client is { } client ? _account?.AdmitGrant(client, exists) : null;

    public void EndGrant(long lease) => _account?.EndGrant(lease);

    /// <summary>Makes long work wait for its turn among the clients.</summary>
    public LongWork Schedule(LongWork work) => work.For(Client, Connection);
}
