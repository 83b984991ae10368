using System.Buffers.Binary;
using System.Security.Cryptography;
using Netcd.Disk.Files;
using Netcd.Server.Backup.Archive;

namespace Netcd.Agent;

/// <summary>One file of an <see cref="ArrivalQueue"/>. It is never synced, so a power cut may tear it. Every call blocks.</summary>
/// <param name="Queue">The number of its queue.</param>
/// <param name="Number">Its number in that queue.</param>
/// <param name="Position">The revision before its first.</param>
internal readonly record struct QueueFile(int Queue, int Number, long Position)
{
    private const string Prefix = "agent-queue-";
    private const int HeadBytes = sizeof(int) + SHA256.HashSizeInBytes;

    private string Name => $"{Prefix}{Queue:x8}-{Number:x8}-{Position:x16}";

    /// <summary>Lists the files of all queues, oldest first.</summary>
    public static IEnumerable<QueueFile> List(AgentFolder folder) =>
        from name in folder.Files.List(folder.Path)
        let file = ChainName.ReadNumbers(name) is [var queue, var number, var position]
            ? new QueueFile((int)queue, (int)number, (long)position)
            : default
        where file.Name == name
        select file;

    public void Create(AgentFolder folder) => folder.Files.Open(folder.PathOf(Name), FileOpenMode.CreatePrivate).Dispose();

    /// <summary>Writes an arrival behind its length and its checksum. Returns the offset of the next.</summary>
    public long Write(AgentFolder folder, long offset, ReadOnlySpan<byte> content)
    {
        Span<byte> head = stackalloc byte[HeadBytes];
        BinaryPrimitives.WriteInt32LittleEndian(head, content.Length);
        SHA256.HashData(content, head[sizeof(int)..]);
        using var file = folder.Files.Open(folder.PathOf(Name), FileOpenMode.Edit);
        file.Write(offset, head);
        file.Write(offset + HeadBytes, content);
        return offset + HeadBytes + content.Length;
    }

    /// <summary>Reads an arrival, and moves the offset behind it. Returns null at the end, and at one that is torn.</summary>
    public Arrival? Read(AgentFolder folder, ref long offset)
    {
        using var file = folder.Files.Open(folder.PathOf(Name), FileOpenMode.Read);
        Span<byte> head = stackalloc byte[HeadBytes];
        var length = file.Read(offset, head) == HeadBytes ? BinaryPrimitives.ReadInt32LittleEndian(head) : 0;
        if (length <= 0 || length > file.Length - offset - HeadBytes)
        {
            return null;
        }

        var content = GC.AllocateUninitializedArray<byte>(length);
        if (file.Read(offset + HeadBytes, content) != length || !head[sizeof(int)..].SequenceEqual(SHA256.HashData(content)))
        {
            return null;
        }

        offset += HeadBytes + length;
        return Arrival.Decode(content);
    }

    public void Delete(AgentFolder folder) => folder.Files.DeleteFile(folder.PathOf(Name));
}
