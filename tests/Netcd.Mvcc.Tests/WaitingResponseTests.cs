using System.Text;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Watching;

namespace Netcd.Mvcc.Tests;

/// <summary>What lists and events hold while they wait for a client.</summary>
public sealed class WaitingResponseTests
{
    private static readonly KeyRange All = new("k"u8.ToArray(), "l"u8.ToArray());

    private readonly MvccStore _store = new();

    [Fact]
    public void Long_lists_share_their_keys_until_one_of_those_changes()
    {
        for (var i = 0; i < 1000; i++)
        {
            Put($"k{i}", valueBytes: 1);
        }

        var first = List();
        Put("other", valueBytes: 1);
        var second = List();
        Put("k999", valueBytes: 1);
        var third = List();

        Assert.Same(first.Keys, second.Keys);
        Assert.Equal(first.Revision + 1, second.Revision);
        Assert.Equal(_store.CurrentRevision, third.Keys[^1].Revision.Main);
        Assert.Equal((1000, 0, 1000), (first.OwnKeyCount, second.OwnKeyCount, third.OwnKeyCount));

        V3Result.Found List() => (V3Result.Found)_store.Range(new RangeRequest(All));
    }

    [Fact]
    public void An_event_has_a_copy_of_its_value_only_while_there_is_memory_to_spare()
    {
        var hasMemory = true;
        using var feed = new ChangeFeed(_store, bytesMax: 32 << 20, static () => { }) { MayGrow = () => hasMemory };
        feed.Subscribe(All);

        foreach (var expected in (bool[])[true, false, true])
        {
            hasMemory = expected;
            Put("k", valueBytes: 1 << 20);
            feed.Take().Dispose();
            Put("k", valueBytes: 1000);

            using var batch = feed.Take();
            var record = Assert.Single(Assert.Single(batch.Revisions)).Record;
            Assert.Equal((expected, 1000), (!record.IsExternal, record.ReadFields().Value.Length));
        }
    }

    private void Put(string key, int valueBytes) =>
        _store.Apply(new PutRequest { Key = Encoding.ASCII.GetBytes(key), Value = new byte[valueBytes] });
}
