using System.Runtime.CompilerServices;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;

namespace Netcd.Api.V3.Calls;

/// <summary>
/// Awaiting it moves a call that computes for long to a thread of its own, up to its next wait: so its answer is made and encoded there,
/// too. The threads of the pool and of the sockets are few, and carry the heartbeats between members.
/// </summary>
internal readonly struct LongWork(bool isLong) : INotifyCompletion
{
    /// <summary>So many keys take a few milliseconds at most, also sorted or as JSON.</summary>
    public const int BriefKeysMax = 4096;

    /// <summary>More than one value has by default.</summary>
    public const int BriefBytesMax = 2 * 1024 * 1024;

    /// <summary>More at once would end no sooner, and hold more answers in memory. With one, a hash would hold up all large ranges.</summary>
    public static readonly int ThreadsMax = Math.Max(2, Environment.ProcessorCount);

    private static readonly SemaphoreSlim Turns = new(ThreadsMax);

    [ThreadStatic]
    private static bool _hasTurn;

    /// <summary>For work on the whole store.</summary>
    public static LongWork Always => new(isLong: true);

    public bool IsCompleted => !isLong || _hasTurn;

    /// <summary>For a request that looks at so many keys.</summary>
    public static LongWork ToRead(long keys) => new(keys > BriefKeysMax);

    /// <summary>For making the message of a result.</summary>
    public static LongWork ToAnswer(KeyResult result)
    {
        var (keys, bytes) = (0, 0L);
        foreach (var record in RecordsOf(result))
        {
            bytes += record.Stored.Length;
            if (++keys > BriefKeysMax || bytes > BriefBytesMax)
            {
                return Always;
            }
        }

        return default;
    }

    public LongWork GetAwaiter() => this;

    public void OnCompleted(Action continuation) => _ = RunAsync(continuation);

    public void GetResult()
    {
    }

    private static IEnumerable<KeyRecord> RecordsOf(KeyResult result) => result switch
    {
        KeyResult.Found found => found.Keys,
        KeyResult.Deleted deleted => deleted.Previous,
        KeyResult.Put { Previous: { } previous } => [previous],
        KeyResult.Txn txn => txn.Results.SelectMany(RecordsOf),
        _ => [],
    };

    private static async Task RunAsync(Action rest)
    {
        await Turns.WaitAsync();
        try
        {
            new Thread(Run) { IsBackground = true, Name = "netcd long call" }.Start();
        }
        catch (OutOfMemoryException)
        {
            Turns.Release(); // The process may have no more threads. The call is answered all the same.
            await Task.Run(rest);
        }

        void Run()
        {
            _hasTurn = true;
            rest(); // The rest of an async method, which puts its exceptions into its task.
            Turns.Release();
        }
    }
}
