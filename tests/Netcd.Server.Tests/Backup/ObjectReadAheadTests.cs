using System.Collections.Concurrent;
using System.Text;
using Netcd.Disk.Objects;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;

namespace Netcd.Server.Tests.Backup;

public sealed class ObjectReadAheadTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);
    private static readonly List<string> Names = [.. Enumerable.Range(0, 200).Select(static number => $"{number:d3}")];

    private readonly ConcurrentQueue<string> _reads = new();

    [Theory]
    [InlineData(1_000_000, 63)]
    [InlineData(2000, 9)] // Half of it holds ten objects of 100 bytes.
    [InlineData(2, 1)]
    [InlineData(0, 0)]
    public void Downloads_are_under_way_together_up_to_a_limit(long bytesMax, int expected)
    {
        using var waiting = new SemaphoreSlim(0);
        using var released = new ManualResetEventSlim();
        using var archive = Open(bytesMax, name =>
        {
            if (name != Names[0])
            {
                waiting.Release();
                released.Wait();
            }
        });
        using var ahead = new ObjectReadAhead(archive, Names.Select(static name => new ListedObject(name, Bytes: 100)));

        ahead.Read(Names[0]);

        Assert.All(Enumerable.Range(0, expected), _ => Assert.True(waiting.Wait(Deadline)));
        Assert.Equal(1 + expected, _reads.Count);
        released.Set();
        Assert.Equal(Names, Names.Select(name => Encoding.UTF8.GetString(ahead.Read(name))));
        Assert.Equal(Names, _reads.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void A_failure_reaches_only_the_reader_of_its_object()
    {
        using var archive = Open(1_000_000, static name => _ = name == Names[20] ? throw new IOException("refused") : 0);
        using var ahead = new ObjectReadAhead(archive, Names.Select(static name => new ListedObject(name, Bytes: 100)));

        Names[..20].ForEach(name => ahead.Read(name));

        Assert.Throws<IOException>(() => ahead.Read(Names[20]));
        Assert.Throws<IOException>(() => ahead.Read(Names[20]));
        Assert.Equal(Names[150], Encoding.UTF8.GetString(ahead.Read(Names[150])));
    }

    private ArchiveStore Open(long bytesMax, Action<string> onRead) => ArchiveStore.Open(
        new ArchiveOptions("s3://bucket") { ReadAheadBytes = bytesMax, OpenBucket = _ => new NameStore(_reads.Enqueue + onRead) });

    /// <summary>Each object has its name as its content.</summary>
    private sealed class NameStore(Action<string> onRead) : IObjectStore
    {
        public byte[] Read(string name)
        {
            onRead(name);
            return new ObjectSeal().Seal(name, Encoding.UTF8.GetBytes(name), ObjectEnvelope.Brotli).ToArray();
        }

        public IReadOnlyList<string> List(string folder, string after) => throw new NotSupportedException();

        public bool TryCreate(string name, ReadOnlyMemory<byte> content) => throw new NotSupportedException();

        public void Delete(string name) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
