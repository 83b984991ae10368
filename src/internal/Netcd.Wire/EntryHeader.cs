namespace Netcd.Wire;

/// <summary>Who proposed a log entry (etcdserverpb.RequestHeader).</summary>
/// <param name="RequestId">Lets the proposing member find the waiter.</param>
/// <param name="UserName">The v3 user, in UTF-8; empty for none. etcd checks its permissions when it applies the entry.</param>
/// <param name="AuthRevision">The revision of the v3 users and roles that the user was authenticated with; 0 for none.</param>
/// <param name="Rules">The rules by which a netcd applies the entry; 0 for none. netcd's addition, which etcd skips.</param>
public readonly record struct EntryHeader(ulong RequestId, ReadOnlyMemory<byte> UserName = default, ulong AuthRevision = 0, uint Rules = 0)
{
    private const int IdField = 1;
    private const int UserNameField = 2;
    private const int AuthRevisionField = 3;
    private const int RulesField = 100;

    internal int EncodedBytes =>
        1 + ProtoWriter.VarintBytes(RequestId)
        + (UserName.IsEmpty ? 0 : 1 + ProtoWriter.VarintBytes((ulong)UserName.Length) + UserName.Length)
        + (AuthRevision == 0 ? 0 : 1 + ProtoWriter.VarintBytes(AuthRevision))
        + (Rules == 0 ? 0 : 2 + ProtoWriter.VarintBytes(Rules));

    internal static EntryHeader Decode(ReadOnlyMemory<byte> data)
    {
        var header = default(EntryHeader);
        var reader = new ProtoReader(data.Span);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case IdField:
                    header = header with { RequestId = reader.Varint() };
                    break;
                case UserNameField:
                    header = header with { UserName = data[reader.BytesRange()] };
                    break;
                case AuthRevisionField:
                    header = header with { AuthRevision = reader.Varint() };
                    break;
                case RulesField:
                    header = header with { Rules = (uint)reader.Varint() };
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return header;
    }

    internal void Encode(ProtoWriter writer)
    {
        writer.Varint(IdField, RequestId);
        if (!UserName.IsEmpty)
        {
            writer.Bytes(UserNameField, UserName.Span);
        }

        if (AuthRevision != 0)
        {
            writer.Varint(AuthRevisionField, AuthRevision);
        }

        if (Rules != 0)
        {
            writer.Varint(RulesField, Rules);
        }
    }
}
