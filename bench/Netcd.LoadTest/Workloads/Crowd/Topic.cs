using System.Text;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>A key whose puts are watched, or a prefix whose deletions are.</summary>
internal sealed class Topic(string key, bool isPrefix = false)
{
    /// <summary>The fields of a request that name it. A watch of a prefix filters the puts out.</summary>
    public byte[] Fields { get; } = isPrefix ? StoreClient.Range(key) : ProtoField.Bytes(field: 1, Encoding.ASCII.GetBytes(key));

    public bool IsPrefix => isPrefix;

    /// <summary>The events that are acknowledged to their writer: the key's version, or the number of deleted keys.</summary>
    public long Written { get; set; }

    /// <summary>The events that each watch must have by the end of the present event.</summary>
    public long Due { get; set; }
}
