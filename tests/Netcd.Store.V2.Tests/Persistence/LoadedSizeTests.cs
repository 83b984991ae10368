using System.Buffers;
using System.Text;
using Netcd.GoText;
using Netcd.Store.V2.Tree;
using Netcd.Store.V2.Watching;

namespace Netcd.Store.V2.Tests.Persistence;

/// <summary>What a store counts must hold for its snapshot, and for the store that is loaded from it.</summary>
public sealed class LoadedSizeTests
{
    private static readonly KeyPath Key = KeyPath.Parse("/1/a");

    private readonly V2Store _store = new();

    [Theory]
    [InlineData("61c3a43c01", 1)]
    [InlineData("ffff", 0.5)]
    public void A_store_counts_no_more_after_a_snapshot(string hex, double share)
    {
        var (empty, text) = (_store.MemoryBytes, Enumerable.Repeat(hex, 500).SelectMany(Convert.FromHexString).ToArray());
        var path = Key.Append(text).Append(text);

        Set(path, []);
        _store.Update(path, text, Expiration.At(0), nowNs: 0);
        Set(Key.Append("b"u8), text);

        Assert.InRange(V2Store.Load([Save()]).MemoryBytes - empty, share * (_store.MemoryBytes - empty), _store.MemoryBytes - empty);
    }

    [Fact]
    public void A_text_counts_what_the_writer_makes_of_it()
    {
        byte[][] parts = [.. Enumerable.Range(0, 256).Select(static one => new[] { (byte)one })];
        byte[][] contexts = [[], [.. "\"\n\\a<"u8], [.. "ä\u2028😀\u2029"u8], [0xe2, 0x80], [0xed, 0xa0], [0xf0, 0x9f, 0x98]];

        foreach (var text in contexts.SelectMany(context => parts.Select(part => (byte[])[.. context, .. part, .. context])))
        {
            var json = new GoJsonWriter(new ArrayBufferWriter<byte>());
            json.Text(text);
            Assert.Equal((Convert.ToHexString(text), json.BytesWritten - 2), (Convert.ToHexString(text), NodeSize.OfText(text)));
        }
    }

    [Fact]
    public void A_deep_key_counts_what_it_adds_to_a_snapshot()
    {
        var path = KeyPath.Parse("/1" + string.Concat(Enumerable.Repeat("/abcdefg", 200)));

        Set(path, []);

        Assert.InRange(Save().Length, 0.9 * _store.MemoryBytes, 1.1 * _store.MemoryBytes);
        Assert.Equal(_store.MemoryBytes, NodeSize.OfNewKey(path, []), tolerance: 3.0 * NodeSize.OverheadBytes);
    }

    [Fact]
    public void The_history_counts_invalid_bytes_as_a_snapshot_has_them()
    {
        _store.LimitHistory(bytesMax: 10_000);

        for (var i = 0; i < 4; i++)
        {
            Set(Key, [.. Enumerable.Repeat((byte)0xff, 1000)]);
        }

        Assert.IsType<V2WatchResult.Refused>(_store.Watch(Key, recursive: false, stream: false, sinceIndex: 3));
    }

    [Fact]
    public void With_enough_memory_escapes_do_not_shorten_the_history()
    {
        var value = new byte[1_000_000];

        for (var i = 0; i < 30; i++)
        {
            Set(Key, value);
        }

        Assert.IsNotType<V2WatchResult.Refused>(_store.Watch(Key, recursive: false, stream: false, sinceIndex: 1));
    }

    [Fact]
    public void A_long_value_is_loaded_without_a_buffer_for_all_of_its_escapes()
    {
        Set(Key, new byte[1_000_000]);
        var snapshot = Save();
        var allocated = GC.GetAllocatedBytesForCurrentThread();

        var loaded = V2Store.Load(InChunks(snapshot, 65_536));

        // The tree and the history have one copy each. All but the values themselves is garbage at once.
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - allocated, 0, 20_000_000);
        Assert.Equal(1_000_000, loaded.Peek(Key)?.Value?.Length);
    }

    [Theory]
    [InlineData(@"\\", @"\")]
    [InlineData(@"\\u0041\""", @"\u0041""")]
    [InlineData(@"\ud83d\uDE00\n", "😀\n")]
    [InlineData(@"ä€😀\u003c", "ä€😀<")]
    [InlineData("x", "x")]
    public void A_long_value_may_be_split_anywhere(string escaped, string text)
    {
        var count = 600_000 / escaped.Length;
        var json = Encoding.UTF8.GetBytes(
            """{"Root":{"Children":{"a":{"Value":"@"}}}}""".Replace("@", Repeat(escaped), StringComparison.Ordinal));
        var expected = Encoding.UTF8.GetBytes(Repeat(text));

        for (var chunkBytes = 270_000; chunkBytes < 270_016; chunkBytes++)
        {
            Assert.True(expected.AsSpan().SequenceEqual(V2Store.Load(InChunks(json, chunkBytes)).Peek(KeyPath.Parse("/a"))?.Value));
        }

        string Repeat(string unit) => new StringBuilder().Insert(0, unit, count).ToString();
    }

    private static IEnumerable<ReadOnlyMemory<byte>> InChunks(ReadOnlyMemory<byte> data, int chunkBytes)
    {
        for (var at = 0; at < data.Length; at += chunkBytes)
        {
            yield return data[at..Math.Min(at + chunkBytes, data.Length)];
        }
    }

    private void Set(KeyPath path, byte[] value) => _store.Set(path, directory: false, value, Expiration.At(0), nowNs: 0);

    private ReadOnlyMemory<byte> Save()
    {
        var output = new ArrayBufferWriter<byte>();
        _store.Freeze().WriteTo(output);
        return output.WrittenMemory;
    }
}
