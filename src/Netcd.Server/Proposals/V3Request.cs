using Netcd.Wire;

namespace Netcd.Server.Proposals;

/// <summary>Requests of the v3 API in the log (etcd's InternalRaftRequest), which netcd does not carry out.</summary>
/// <remarks>
/// Many come without anybody using that API: an etcd compacts on its own, and a look at the alarms goes through the log.
/// Where no v3 data was ever written, they change nothing, and neither does deleting or changing what is not there.
/// </remarks>
internal static class V3Request
{
    private const string Key = "a key";
    private const string Lease = "a lease";
    private const int BareMethod = 2;
    private const int TransactionDepthMax = 32;

    /// <summary>What a request writes, for a message; null if it changes nothing where there is no v3 data.</summary>
    /// <exception cref="WireFormatException">The bytes are no request.</exception>
    public static string? FindWrite(ReadOnlySpan<byte> data)
    {
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            if (reader.Field == BareMethod)
            {
                return null; // A request of the v2 API.
            }

            if (reader.Field == 6)
            {
                return PutsInTransaction(reader.Bytes(), depth: 1) ? Key : null;
            }

            if (WriteOf(reader.Field) is { } written)
            {
                return written;
            }

            reader.Skip();
        }

        return null;
    }

    /// <summary>Why such a request stops a member, and what to do, as the rest of a sentence about it.</summary>
    public static string Refusal(string written) =>
        $"it writes {written} by a request of the v3 API, which " + (written is Key or Lease
            ? "is off; start without --enable-v3=false to carry it out, or with --allow-v3-keys to pass over it"
            : "netcd does not serve yet; put an etcd in the place of this member or, if nobody needs v3 keys there, start with --allow-v3-keys "
                + "to pass over it");

    private static string? WriteOf(int field) => field switch
    {
        1 or 100 => null, // The request's ID and header.
        3 or 5 or 7 or 9 or 10 or 11 => null, // Range, delete, compaction, end of a lease, alarm, checkpoint of leases.
        1100 or 1200 => "users or roles", // They are created; without one, all other requests about them come to nothing.
        1000 or (>= 1011 and <= 1013) or (>= 1101 and <= 1107) or (>= 1201 and <= 1204) => null,
        1300 or 1301 or 1302 or 9900 => null, // The cluster's own (MembershipRequest), and its plans to go back a version.
        4 => Key,
        8 => Lease,
        _ => $"what only a later version of etcd knows (field {field})",
    };

    /// <summary>Whether either branch of a transaction puts a key.</summary>
    private static bool PutsInTransaction(ReadOnlySpan<byte> transaction, int depth)
    {
        var reader = new ProtoReader(transaction);
        while (reader.Next())
        {
            if (reader.Field is 2 or 3)
            {
                if (Puts(reader.Bytes(), depth))
                {
                    return true;
                }
            }
            else
            {
                reader.Skip();
            }
        }

        return false;
    }

    private static bool Puts(ReadOnlySpan<byte> operation, int depth)
    {
        var reader = new ProtoReader(operation);
        while (reader.Next())
        {
            if (reader.Field == 2 ||
                (reader.Field == 4 && (depth == TransactionDepthMax || PutsInTransaction(reader.Bytes(), depth + 1))))
            {
                return true;
            }

            if (reader.Field != 4)
            {
                reader.Skip();
            }
        }

        return false;
    }
}
