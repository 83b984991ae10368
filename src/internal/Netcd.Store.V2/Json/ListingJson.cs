using System.Buffers;
using Netcd.GoText;
using Netcd.Store.V2.Expiry;
using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2.Json;

/// <summary>
/// Writes the response to a GET in chunks, so that a large listing or value needs little memory and the client can apply backpressure.
/// Not thread-safe.
/// </summary>
/// <remarks>
/// Children are listed in byte order, which is one of the orders that etcd may use for an unsorted listing. The listing shows the tree
/// as of the read, however long writing takes.
/// </remarks>
/// <param name="found">The node that was read.</param>
/// <param name="recursive">Whether to list all descendants or only the children.</param>
/// <param name="nowNs">The current time, for computing TTLs.</param>
/// <param name="offsetNs">Is added to each expiration, to show it by the system clock.</param>
public sealed class ListingJson(StoreNode found, bool recursive, long nowNs, long offsetNs)
{
    /// <summary>A longer value is written in parts. A chunk may exceed its size by about this.</summary>
    private const int WholeValueBytesMax = 1024;

    private readonly TreeWalk _walk = new(found.Path, found.Node);
    private ReadOnlyMemory<byte> _valueLeft;
    private bool _started;
    private bool _opened; // The previous step opened the parent directory of this step's node.

    /// <summary>
    /// Writes the next chunk, stopping shortly after <paramref name="bytesMax"/> bytes. Returns true when the listing is complete.
    /// </summary>
    public bool Write(IBufferWriter<byte> output, int bytesMax)
    {
        var json = new GoJsonWriter(output);
        if (!_started)
        {
            _started = true;
            json.Raw("{\"action\":\"get\",\"node\":"u8);
        }

        while (json.BytesWritten < bytesMax)
        {
            if (!_valueLeft.IsEmpty)
            {
                WritePartOfValue(ref json, bytesMax - json.BytesWritten + WholeValueBytesMax);
                continue;
            }

            if (!_walk.Next())
            {
                json.Raw("}\n"u8);
                json.Flush();
                return true;
            }

            WriteStep(ref json);
        }

        json.Flush();
        return false;
    }

    private void WriteStep(ref GoJsonWriter json)
    {
        var node = _walk.Node;
        if (_walk.Leaving)
        {
            json.Raw(_opened ? ""u8 : "]"u8);
            NodeFields.CloseWithIndexes(ref json, node.ModifiedIndex, node.CreatedIndex);
            _opened = false;
            return;
        }

        var directory = node is DirectoryNode;
        var hidden = _walk.Depth > 0 && node.IsHidden;
        var listed = directory && !hidden && (recursive || _walk.Depth == 0);
        if (directory && !listed)
        {
            _walk.SkipChildren();
        }

        if (hidden)
        {
            return;
        }

        if (_walk.Depth > 0)
        {
            json.Raw(_opened ? ",\"nodes\":["u8 : ","u8);
        }

        if (node is FileNode { Value: { Length: > WholeValueBytesMax } value })
        {
            var hasKey = NodeFields.OpenWithKey(ref json, V2ResponseJson.WithoutKeySpace(_walk.Path));
            json.Raw(hasKey ? ",\"value\":\""u8 : "\"value\":\""u8);
            _valueLeft = value;
            _opened = false;
            return;
        }

        Open(ref json, _walk.Path, node, nowNs, offsetNs);
        if (!listed)
        {
            NodeFields.CloseWithIndexes(ref json, node.ModifiedIndex, node.CreatedIndex);
        }

        _opened = listed;
    }

    private void WritePartOfValue(ref GoJsonWriter json, long bytesMax)
    {
        _valueLeft = _valueLeft[json.PartOfText(_valueLeft.Span, bytesMax)..];
        if (_valueLeft.IsEmpty)
        {
            var node = _walk.Node;
            var ttl = RemainingTtl.Seconds(node.ExpirationNs, nowNs);
            json.Raw("\""u8);
            NodeFields.WriteState(ref json, first: false, value: null, directory: false, node.ExpirationNs, offsetNs, ttl);
            NodeFields.CloseWithIndexes(ref json, node.ModifiedIndex, node.CreatedIndex);
        }
    }

    /// <summary>Writes all fields of a node except its children and the two indexes, which come last.</summary>
    internal static void Open(ref GoJsonWriter json, ReadOnlySpan<byte> path, Node node, long nowNs, long offsetNs)
    {
        var hasKey = NodeFields.OpenWithKey(ref json, V2ResponseJson.WithoutKeySpace(path));
        NodeFields.WriteState(
            ref json, first: !hasKey, (node as FileNode)?.Value, node is DirectoryNode,
            node.ExpirationNs, offsetNs, RemainingTtl.Seconds(node.ExpirationNs, nowNs));
    }
}
