namespace Netcd.Server.Admission;

/// <summary>What the <see cref="ReadScheduler"/> knows of one client. Any thread may call it: a race only miscounts a read.</summary>
internal sealed class ClientReads(ReadScheduler scheduler)
{
    /// <summary>A larger response is sent in chunks, which take turns of their own.</summary>
    private const int ResponseBytesMax = 256 * 1024;

    private int _listBytes;
    private int _otherBytes;
    private int _round;
    private long _usedCost;

    public ReadScheduler Scheduler => scheduler;

    /// <summary>Its reads that wait. It changes only under the scheduler's lock.</summary>
    public int Queued { get; set; }

    /// <summary>The size of a read is not known before it runs, so that of the last response of its kind stands in.</summary>
    public int EstimateBytes(bool isList) => isList ? _listBytes : _otherBytes;

    public void OnResponse(long bytes, bool isList) =>
        (isList ? ref _listBytes : ref _otherBytes) = (int)Math.Min(bytes, ResponseBytesMax);

    /// <summary>Adds a read, and returns the cost of the earlier ones in the same round.</summary>
    public long Use(int round, long cost)
    {
        var used = _round == round ? _usedCost : 0;
        (_round, _usedCost) = (round, used + cost);
        return used;
    }
}
