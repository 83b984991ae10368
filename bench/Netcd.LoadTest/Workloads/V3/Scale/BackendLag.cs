using System.Buffers.Binary;
using System.Diagnostics;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.V3.Scale;

/// <summary>Measures how long an applied entry takes to reach the <c>db</c> file, as another process sees it.</summary>
internal static class BackendLag
{
    private const int RootBytes = 8192; // The root has the small buckets inline.

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan LagMax = TimeSpan.FromMinutes(1);

    private static ReadOnlySpan<byte> IndexKey => "consistent_index"u8;

    /// <summary>Returns the longest lag in a period. The caller writes meanwhile.</summary>
    public static TimeSpan MeasureLongest(BenchServer server, StoreClient client, TimeSpan period)
    {
        var longest = TimeSpan.Zero;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < period; Thread.Sleep(PollInterval))
        {
            var (applied, lag) = (client.ReadStatus().AppliedIndex, Stopwatch.StartNew());
            while (ReadIndex(server.BackendPath) < applied)
            {
                Thread.Sleep(lag.Elapsed < LagMax ? PollInterval : throw new InvalidOperationException($"db lacks entry {applied}."));
            }

            longest = lag.Elapsed > longest ? lag.Elapsed : longest;
        }

        return longest;
    }

    /// <summary>Returns the consistent index of the last commit; 0 if its root was reused during the read.</summary>
    private static long ReadIndex(string path)
    {
        using var file = PageCache.Open(path);
        var (first, second, root) = (new byte[80], new byte[80], new byte[RootBytes]);
        RandomAccess.Read(file, first, fileOffset: 0);
        var pageBytes = BinaryPrimitives.ReadInt32LittleEndian(first.AsSpan(24));
        RandomAccess.Read(file, second, pageBytes);
        var meta = new[] { first, second }.MaxBy(static page => BinaryPrimitives.ReadInt64LittleEndian(page.AsSpan(64)));
        RandomAccess.Read(file, root, BinaryPrimitives.ReadInt64LittleEndian(meta.AsSpan(32)) * pageBytes);
        return root.AsSpan(..^sizeof(long)).IndexOf(IndexKey) is >= 0 and var at
            ? BinaryPrimitives.ReadInt64BigEndian(root.AsSpan(at + IndexKey.Length))
            : 0;
    }
}
