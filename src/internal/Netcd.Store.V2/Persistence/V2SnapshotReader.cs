using System.Text.Json;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Expiry;
using Netcd.Store.V2.Json;
using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2.Persistence;

/// <summary>Reads etcd's JSON form of a v2 store. Skips unknown properties, as Go does.</summary>
internal ref struct V2SnapshotReader(IEnumerator<ReadOnlyMemory<byte>> chunks)
{
    private ChunkedJsonReader _json = new(chunks);

    public List<ExpiringKey> Expiring { get; } = [];

    public EventHistory History { get; private set; } = new();

    public ulong[] Counts { get; } = new ulong[StoreCounters.Count];

    /// <summary>Reads the whole snapshot and returns the tree and its index.</summary>
    /// <exception cref="V2StoreFormatException">The data is not a valid v2 store.</exception>
    public (DirectoryNode Root, ulong Index) Read()
    {
        DirectoryNode? root = null;
        ulong index = 0;
        _json.Read(JsonTokenType.StartObject);
        while (_json.NextProperty())
        {
            if (_json.RawName.SequenceEqual("Root"u8))
            {
                _json.Read(JsonTokenType.StartObject);
                root = new TreeReader(Expiring).Read(ref _json);
            }
            else if (_json.RawName.SequenceEqual("WatcherHub"u8))
            {
                ReadHub();
            }
            else if (_json.RawName.SequenceEqual("CurrentIndex"u8))
            {
                index = _json.ReadUnsigned();
            }
            else if (_json.RawName.SequenceEqual("Stats"u8))
            {
                ReadCounters();
            }
            else
            {
                _json.SkipValue();
            }
        }

        return root is null ? throw _json.CreateError("the store has no root directory") : (root, index);
    }

    private void ReadHub()
    {
        _json.Read(JsonTokenType.StartObject);
        while (_json.NextProperty())
        {
            if (!_json.RawName.SequenceEqual("EventHistory"u8))
            {
                _json.SkipValue();
                continue;
            }

            _json.Read(JsonTokenType.StartObject);
            while (_json.NextProperty())
            {
                if (_json.RawName.SequenceEqual("Queue"u8))
                {
                    History = new HistoryReader().Read(ref _json);
                }
                else
                {
                    _json.SkipValue(); // StartIndex and LastIndex are derived from the events.
                }
            }
        }
    }

    private void ReadCounters()
    {
        _json.Read(JsonTokenType.StartObject);
        while (_json.NextProperty())
        {
            if (StatisticsJson.TryParse(_json.RawName, out var counter))
            {
                Counts[(int)counter] = _json.ReadUnsigned();
            }
            else
            {
                _json.SkipValue(); // The saved watcher count no longer applies.
            }
        }
    }
}
