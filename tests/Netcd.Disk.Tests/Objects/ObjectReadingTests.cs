using System.Text;
using Netcd.Disk.Objects;
using Netcd.Disk.Objects.Reading;

namespace Netcd.Disk.Tests.Objects;

public sealed class ObjectReadingTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    [Theory]
    [InlineData(0)]
    [InlineData(999)]
    [InlineData(1000)]
    [InlineData(2000)]
    [InlineData(43_000)]
    public void A_listing_in_ranges_has_each_name_once(int count)
    {
        Func<long, long>[] indexes = [static i => 2 * i, static i => i * i * i, static i => i < 1500 ? i << 20 : (1500 << 20) + i];
        foreach (var names in indexes.Select(index => Segments(count, index)).Append([.. Enumerable.Range(0, count).Select(Irregular)]))
        {
            names.Sort(StringComparer.Ordinal);
            using var store = new RetryingObjectStore(new ListStore(names), TimeSpan.Zero, static (_, _) => { });
            Assert.Equal(names, store.List("log/", after: ""));
        }

        static string Irregular(int number) => $"log/{(char)('a' + (number % 26))}-{number}";
    }

    [Fact]
    public void A_full_page_takes_one_request()
    {
        var requests = 0;
        var inner = new ListStore(Segments(1000, static i => i)) { BeforeScan = _ => Interlocked.Increment(ref requests) };
        using var store = new RetryingObjectStore(inner, TimeSpan.Zero, static (_, _) => { });

        Assert.Equal((1000, 1), (store.List("log/", after: "").Count, requests));
    }

    [Fact]
    public void The_pages_of_a_long_listing_are_requested_together()
    {
        var names = Segments(10_000, static i => 2 * i);
        using var started = new CountdownEvent(1 + 16);
        var inner = new ListStore(names)
        {
            BeforeScan = after => Assert.True(started.Signal() || after.Length == 0 || started.Wait(Deadline)),
        };
        using var store = new RetryingObjectStore(inner, TimeSpan.Zero, static (_, _) => { });

        Assert.Equal(names, store.List("log/", after: ""));
    }

    [Theory]
    [InlineData(20, true, true)]
    [InlineData(590, true, true)]
    [InlineData(700, true, false)]
    [InlineData(1, false, false)] // A wrong address.
    public void A_read_waits_for_a_store_that_is_unavailable(int outageSeconds, bool hasResponded, bool succeeds)
    {
        var waited = TimeSpan.Zero;
        var inner = new ListStore(["a"])
        {
            BeforeRead = name =>
                _ = waited.TotalSeconds < outageSeconds ? throw new StoreUnavailableException(name, hasResponded, null) : 0,
        };
        using var store = new RetryingObjectStore(inner, TimeSpan.FromMinutes(10), (_, time) => waited += time);

        Assert.Equal(succeeds, Record.Exception(() => store.Read("a")) is null);
        Assert.InRange(waited.TotalSeconds, 0, hasResponded ? Math.Min(outageSeconds, 600) + 8 : 0);
    }

    [Fact]
    public void A_listing_goes_on_after_a_lost_connection()
    {
        var names = Segments(10, static i => i);
        using var store = new RetryingObjectStore(new ListStore(names) { NamesPerConnection = 3 }, Deadline, static (_, _) => { });

        Assert.Equal(names, store.List("log/", after: ""));
    }

    private static List<string> Segments(int count, Func<long, long> index) =>
        [.. Enumerable.Range(0, count).Select(number => $"log/chain/{index(number):x16}")];

    /// <summary>Each object has its name as its content.</summary>
    private sealed class ListStore(List<string> names) : IObjectStore
    {
        public Action<string>? BeforeRead { get; init; }

        public Action<string>? BeforeScan { get; init; }

        public int NamesPerConnection { get; init; } = int.MaxValue;

        public byte[]? Read(string name)
        {
            BeforeRead?.Invoke(name);
            return names.Contains(name) ? Encoding.UTF8.GetBytes(name) : null;
        }

        public IEnumerable<ListedObject> Scan(string folder, string after)
        {
            BeforeScan?.Invoke(after);
            return List(folder, after).Select((name, position) => position < NamesPerConnection
                ? new ListedObject(name, Bytes: 100)
                : throw new StoreUnavailableException("reset", hasResponded: false, cause: null));
        }

        public IReadOnlyList<string> List(string folder, string after) => names.FindAll(name => string.CompareOrdinal(name, after) > 0);

        public bool TryCreate(string name, ReadOnlyMemory<byte> content) => throw new NotSupportedException();

        public void Delete(string name) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
