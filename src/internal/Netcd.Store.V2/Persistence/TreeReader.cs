using System.Text.Json;
using Netcd.Store.V2.Expiry;
using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2.Persistence;

/// <summary>Reads the tree of a snapshot. Uses an explicit stack instead of recursion, because key depth is unlimited.</summary>
/// <param name="expiring">Receives the nodes that have a TTL.</param>
internal sealed class TreeReader(List<ExpiringKey> expiring)
{
    private readonly Stack<NodeBuilder> _parents = new();
    private NodeBuilder _node = new(name: [], pathLength: 0, pathBytes: 0);
    private byte[] _path = new byte[256];

    /// <summary>Reads the root node. The reader must be positioned on its opening brace.</summary>
    public DirectoryNode Read(ref ChunkedJsonReader json)
    {
        while (true)
        {
            json.Read();
            if (json.Token == JsonTokenType.EndObject)
            {
                if (_node.InChildren)
                {
                    _node.InChildren = false;
                    continue;
                }

                var finished = Finish(_node);
                if (!_parents.TryPop(out var parent))
                {
                    return finished as DirectoryNode ?? throw json.CreateError("the root is not a directory");
                }

                _node = parent;
                _node.Children.Add(finished);
                continue;
            }

            json.Expect(JsonTokenType.PropertyName);
            if (_node.InChildren)
            {
                BeginChild(json.GetUnescaped());
                json.Read(JsonTokenType.StartObject);
            }
            else
            {
                ReadProperty(ref json);
            }
        }
    }

    private void ReadProperty(ref ChunkedJsonReader json)
    {
        var name = json.RawName;
        if (name.SequenceEqual("CreatedIndex"u8))
        {
            _node.CreatedIndex = json.ReadUnsigned();
        }
        else if (name.SequenceEqual("ModifiedIndex"u8))
        {
            _node.ModifiedIndex = json.ReadUnsigned();
        }
        else if (name.SequenceEqual("ExpireTime"u8))
        {
            _node.ExpirationNs = json.ReadTime();
        }
        else if (name.SequenceEqual("Value"u8))
        {
            _node.Value = json.ReadString();
        }
        else if (name.SequenceEqual("Children"u8))
        {
            json.Read();
            if (json.Token != JsonTokenType.Null)
            {
                json.Expect(JsonTokenType.StartObject);
                _node.InChildren = true;
                _node.Directory = true;
            }
        }
        else
        {
            json.SkipValue(); // The path is derived from the names.
        }
    }

    private void BeginChild(byte[] name)
    {
        var length = _node.PathLength + 1 + name.Length;
        if (length > _path.Length)
        {
            Array.Resize(ref _path, 2 * length);
        }

        _path[_node.PathLength] = (byte)'/';
        name.CopyTo(_path, _node.PathLength + 1);
        _parents.Push(_node);
        _node = new NodeBuilder(name, length, _node.PathBytes + 1 + NodeSize.OfText(name));
    }

    private Node Finish(NodeBuilder node)
    {
        if (node.ExpirationNs != 0)
        {
            expiring.Add(new ExpiringKey(node.ExpirationNs, KeyPath.FromNormalized(_path.AsSpan(0, node.PathLength))));
        }

        return node.Directory
            ? new DirectoryNode(
                node.Name, NodeMap.FromUnsorted(node.Children), node.PathBytes, node.ExpirationNs,
                node.CreatedIndex, node.ModifiedIndex)
            : new FileNode(
                node.Name, node.Value, node.PathBytes + NodeSize.OfText(node.Value), node.ExpirationNs,
                node.CreatedIndex, node.ModifiedIndex);
    }

    private struct NodeBuilder(byte[] name, int pathLength, long pathBytes)
    {
        private List<Node>? _children;

        public readonly byte[] Name = name;
        public readonly int PathLength = pathLength;
        public readonly long PathBytes = pathBytes; // As NodeSize counts it.
        public byte[] Value = [];
        public long ExpirationNs;
        public ulong CreatedIndex;
        public ulong ModifiedIndex;
        public bool Directory;
        public bool InChildren;

        public List<Node> Children => _children ??= [];
    }
}
