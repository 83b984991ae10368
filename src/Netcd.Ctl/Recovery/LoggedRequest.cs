using System.Text;
using Netcd.GoText;
using Netcd.Wire;

namespace Netcd.Ctl.Recovery;

/// <summary>A request of the v2 API as it stands in the log (etcdserverpb.Request), as far as people want to know of it.</summary>
internal sealed record LoggedRequest(string Method, string Path)
{
    private const int MethodOrRequest = 2;
    private const byte FirstByteOfRequest = 1 << 3;
    private const int V3Put = 4;
    private const int V3Transaction = 6;
    private const int V3LeaseGrant = 8;
    private const int V3Alarm = 10;

    public byte[] Value { get; private init; } = [];

    /// <summary>What else it says, such as <c>prevExist=false</c>.</summary>
    private IReadOnlyList<string> Details { get; init; } = [];

    /// <summary>Null if the entry holds none: it is empty or has a request of the v3 API.</summary>
    /// <exception cref="WireFormatException">It holds no request at all.</exception>
    public static LoggedRequest? Read(ReadOnlySpan<byte> data)
    {
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            if (reader.Field != MethodOrRequest)
            {
                reader.Skip();
                continue;
            }

            // Bare, or in the envelope of etcd 3: no name of a method begins like a request.
            var second = reader.Bytes();
            return ReadBare(second is [FirstByteOfRequest, ..] ? second : data);
        }

        return null;
    }

    /// <summary>Whether an entry may create a key, a lease or an alarm of the v3 API.</summary>
    /// <exception cref="WireFormatException">It holds no request at all.</exception>
    public static bool CreatesV3Data(ReadOnlySpan<byte> data)
    {
        var reader = new ProtoReader(data);
        while (reader.Next() && reader.Field != MethodOrRequest)
        {
            if (reader.Field is V3Put or V3Transaction or V3LeaseGrant)
            {
                return true;
            }

            if (reader.Field == V3Alarm)
            {
                return reader.Bytes() is [1 << 3, 1, ..]; // Field 1 is the action, and 1 activates.
            }

            reader.Skip();
        }

        return false;
    }

    public override string ToString() =>
        $"{Method} {(Path.Length > 0 ? GoQuote.Quote(Encoding.UTF8.GetBytes(Path)) : "")}"
        + (Value.Length > 0 ? $" = {GoQuote.Quote(Value)}" : "")
        + string.Concat(Details.Select(detail => $" {detail}"));

    private static LoggedRequest ReadBare(ReadOnlySpan<byte> data)
    {
        var reader = new ProtoReader(data);
        var request = new LoggedRequest("", "");
        var details = new List<string>();
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case MethodOrRequest:
                    request = request with { Method = Encoding.UTF8.GetString(reader.Bytes()) };
                    break;
                case 3:
                    request = request with { Path = Encoding.UTF8.GetString(reader.Bytes()) };
                    break;
                case 4:
                    request = request with { Value = reader.Bytes().ToArray() };
                    break;
                case 6:
                    AddExpected(details, reader.Bytes());
                    break;
                case 8:
                    details.Add(reader.Bool() ? "prevExist=true" : "prevExist=false");
                    break;
                case 5 or 7 or 9 or 12 or 15 or 17:
                    AddNumber(details, reader.Field, reader.Varint());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return request with { Details = details };
    }

    private static void AddExpected(List<string> details, ReadOnlySpan<byte> value)
    {
        if (!value.IsEmpty)
        {
            details.Add($"prevValue={GoQuote.Quote(value)}");
        }
    }

    private static void AddNumber(List<string> details, int field, ulong value)
    {
        if (value != 0)
        {
            details.Add(field switch
            {
                5 => "dir=true",
                7 => $"prevIndex={value}",
                9 => $"expires={StoredTime.Of((long)value)}",
                12 => "recursive=true",
                15 => $"time={StoredTime.Of((long)value)}",
                _ => "refresh=true",
            });
        }
    }
}
