using System.Text;
using Netcd.Raft.Log;
using Netcd.Server.Entries;
using Netcd.Store.V2;

namespace Netcd.Benchmarks;

/// <summary>The keys, values and commands that all benchmarks share.</summary>
internal static class Samples
{
    public const int ValueBytes = 256;

    /// <summary>A fixed current time. No benchmark depends on the real clock.</summary>
    public const long NowNs = 1_750_000_000_000_000_000;

    public static readonly byte[] Value = Encoding.ASCII.GetBytes(new string('v', ValueBytes));

    /// <summary>Returns a key path. Each directory holds 1,000 keys, as in a typical tree.</summary>
    public static KeyPath Key(int number) => KeyPath.Parse($"/1/bench/d{number / 1000}/k{number}");

    public static V2Store Store(int keyCount)
    {
        var store = new V2Store();
        for (var i = 0; i < keyCount; i++)
        {
            store.Set(Key(i), directory: false, Value, Expiration.None, NowNs);
        }

        return store;
    }

    public static V2Command Put(int number) => new()
    {
        RequestId = 0x1234_5678_9abc_def0,
        Method = V2Method.Put,
        Path = Key(number),
        Value = Value,
    };

    public static Entry Entry(ulong index) => new()
    {
        Type = EntryType.Normal,
        Id = new EntryId(Term: 1, index),
        Data = V2CommandCodec.Encode(Put(number: (int)(index % 1000))),
    };
}
