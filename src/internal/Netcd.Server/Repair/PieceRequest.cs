using System.Buffers;
using System.Runtime.InteropServices;
using Netcd.Disk;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Server.Options;
using Netcd.Transport.Inquiry;
using Netcd.Wire;

namespace Netcd.Server.Repair;

/// <summary>Asks another member for a range of revisions or entries. Request and response are protobuf messages.</summary>
/// <param name="Sender">The damaged member and its cluster.</param>
/// <param name="IsForEntries">Whether the main revisions are indexes of the log.</param>
/// <param name="First">The first of the range.</param>
/// <param name="Last">The last.</param>
internal sealed record PieceRequest(WalMetadata Sender, bool IsForEntries, RevisionId First, RevisionId Last)
{
    private const int Fields = 9;

    // A response repeats the entry, or the others in this order.
    private const int EntryField = 1;
    private const int MainField = 2;
    private const int SubField = 3;
    private const int PutField = 4;
    private const int TombstoneField = 5;

    /// <summary>The sender's history.</summary>
    public HistoryId History { get; init; }

    /// <exception cref="WireFormatException">The bytes are no request.</exception>
    public static PieceRequest Decode(ReadOnlySpan<byte> bytes)
    {
        var numbers = new ulong[Fields];
        for (var reader = new ProtoReader(bytes); reader.Next();)
        {
            if (reader.Field is > 0 and <= Fields)
            {
                numbers[reader.Field - 1] = reader.Varint();
            }
            else
            {
                reader.Skip();
            }
        }

        var signed = MemoryMarshal.Cast<ulong, long>(numbers.AsSpan());
        return new PieceRequest(
            new WalMetadata(new MemberId(numbers[0]), new ClusterId(numbers[1])), numbers[2] != 0,
            new RevisionId(signed[3], signed[4]), new RevisionId(signed[5], signed[6]))
        {
            History = new HistoryId(numbers[7], numbers[8]),
        };
    }

    /// <summary>Returns nothing for null, or for bytes that are no response.</summary>
    public static (List<RevisionCopy> Revisions, List<Entry> Entries) DecodeResponse(byte[]? bytes)
    {
        var (revisions, entries, id) = (new List<RevisionCopy>(), new List<Entry>(), default(RevisionId));
        try
        {
            for (var reader = new ProtoReader(bytes); reader.Next();)
            {
                switch (reader.Field)
                {
                    case EntryField:
                        entries.Add(EntryCodec.Decode(reader.Bytes()));
                        break;
                    case MainField:
                        id = id with { Main = (long)reader.Varint() };
                        break;
                    case SubField:
                        id = id with { Sub = (long)reader.Varint() };
                        break;
                    case PutField or TombstoneField:
                        revisions.Add(new RevisionCopy(id, reader.Field == TombstoneField, reader.Bytes().ToArray()));
                        break;
                    default:
                        reader.Skip();
                        break;
                }
            }

            return (revisions, entries);
        }
        catch (WireFormatException)
        {
            return ([], []);
        }
    }

    public ReadOnlyMemory<byte> Encode()
    {
        var output = new ArrayBufferWriter<byte>();
        ulong[] numbers =
        [
            Sender.Member.Value, Sender.Cluster.Value, IsForEntries ? 1UL : 0,
            (ulong)First.Main, (ulong)First.Sub, (ulong)Last.Main, (ulong)Last.Sub, History.BaseRevision, History.Value,
        ];
        foreach (var (position, number) in numbers.Index())
        {
            new ProtoWriter(output).Varint(position + 1, number);
        }

        return output.WrittenMemory;
    }

    /// <summary>Asks at all URLs at once, and offers each response as it arrives. Returns whether one was enough.</summary>
    public async Task<bool> AskAsync(
        IEnumerable<string> urls, IClusterInquiry inquiry, MemberOptions options,
        Func<List<RevisionCopy>, List<Entry>, Task<bool>> isEnough, CancellationToken cancellationToken)
    {
        var requests = urls.Select(url => inquiry.GetPiecesAsync(url, Encode(), 2 * options.ElectionTimeout, cancellationToken)).ToList();
        while (requests.Count > 0)
        {
            var ended = await Task.WhenAny(requests);
            requests.Remove(ended);
            var (revisions, entries) = DecodeResponse(await ended);
            if (revisions.Count + entries.Count > 0 && await isEnough(revisions, entries))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Reads what the files have of the range, and returns the response.</summary>
    public byte[] Serve(IntactPieces pieces)
    {
        var output = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(output);
        foreach (var entry in IsForEntries ? pieces.ReadEntries((ulong)First.Main, (ulong)Last.Main) : [])
        {
            writer.BytesHeader(EntryField, EntryCodec.SizeBytes(entry));
            EntryCodec.Encode(output, entry);
        }

        foreach (var (id, isTombstone, value) in IsForEntries ? [] : pieces.ReadRevisions(First, Last))
        {
            writer.Varint(MainField, (ulong)id.Main);
            writer.Varint(SubField, (ulong)id.Sub);
            writer.Bytes(isTombstone ? TombstoneField : PutField, value);
        }

        return output.WrittenSpan.ToArray();
    }
}
