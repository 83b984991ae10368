namespace Netcd.Server.Admission;

/// <summary>What the <see cref="ReadScheduler"/> knows of one client. Any thread may call it: a race only miscounts a read.</summary>
internal sealed class ClientReads
{
    /// <summary>So that one list does not put the client's next small read far behind all others.</summary>
    private const int ResponseBytesMax = 256 * 1024;

    private volatile int _responseBytes;
    private int _round;
    private long _usedCost;

    /// <summary>The expected cost of a read. Its size is not known yet, so that of the last response stands in.</summary>
    public long Cost => Requester.RequestCost + _responseBytes;

    /// <summary>Its reads that wait. It changes only under the scheduler's lock.</summary>
    public int Held { get; set; }

    public void OnResponse(long bytes) => _responseBytes = (int)Math.Min(bytes, ResponseBytesMax);

    /// <summary>Adds a read, and returns the cost of the earlier ones in the same round.</summary>
    public long Use(int round, long cost)
    {
        var used = _round == round ? _usedCost : 0;
        (_round, _usedCost) = (round, used + cost);
        return used;
    }
}
