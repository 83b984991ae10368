using System.Text;
using System.Text.RegularExpressions;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.TestKit.HandOver;

/// <summary>Decodes entries in order, as etcd 3.6 or 3.7 does. It shares no table with netcd's applier, which it checks.</summary>
/// <param name="etcd">The etcd's major and minor version.</param>
/// <param name="members">The present and removed members in <c>db</c>.</param>
internal sealed partial class EntryRules(Version etcd, IEnumerable<MemberId> members)
{
    private const int IdField = 1;
    private const int V2Field = 2;
    private const int HeaderField = 100;
    private const int VersionSetField = 1300;
    private const int AttributesSetField = 1301;

    private readonly HashSet<MemberId> _everMembers = [.. members];

    /// <summary>The cluster version that the last examined entry sets, if any.</summary>
    public Version? VersionSet { get; private set; }

    /// <summary>Returns why the entry stops the etcd, or null.</summary>
    public string? Examine(Entry entry)
    {
        VersionSet = null;
        try
        {
            return entry.Type == EntryType.ConfChange ? ExamineChange(ConfChangeCodec.Decode(entry.Data.Span))
                : entry.Data.IsEmpty ? null
                : ExamineRequest(entry.Data.Span);
        }
        catch (WireFormatException malformed)
        {
            return $"cannot be decoded: {malformed.Message}";
        }
    }

    private string? ExamineChange(ConfChange change)
    {
        if (change.Type is ConfChangeType.AddMember or ConfChangeType.AddLearner)
        {
            _everMembers.Add(change.Member);
        }

        return change.Type == ConfChangeType.AddLearner && !HandOverFiles.IsLearner(change.Context.Span)
            ? $"adds the learner {change.Member} without isLearner, so etcd lists it as a voter"
            : null;
    }

    private string? ExamineRequest(ReadOnlySpan<byte> data)
    {
        var (hasId, kind, unknown) = (false, 0, 0);
        ReadOnlySpan<byte> body = [];
        for (var reader = new ProtoReader(data); reader.Next();)
        {
            switch (reader.Field)
            {
                case IdField:
                    hasId |= reader.Varint() != 0;
                    break;
                case HeaderField:
                    hasId = true;
                    reader.Skip();
                    break;
                case V2Field:
                    var methodOrRequest = reader.Bytes();
                    return ExamineV2(methodOrRequest is [IdField << 3, ..] ? methodOrRequest : data);
                case (>= 3 and <= 11) or 1000 or (>= 1011 and <= 1013) or (>= 1100 and <= 1107) or (>= 1200 and <= 1204)
                    or (>= VersionSetField and <= 1302) or 9900:
                    kind = reader.Field;
                    body = reader.Bytes();
                    break;
                default:
                    unknown = reader.Field;
                    reader.Skip();
                    break;
            }
        }

        VersionSet = kind == VersionSetField ? HandOverFiles.ParseVersion(FindBytes(body, field: 1)) : null;
        return kind == 0 ? $"is of an unknown kind ({unknown})"
            : !hasId ? "has neither an ID nor a header"
            : kind == AttributesSetField ? ExamineAttributes(new MemberId(FindNumber(body, field: 1)))
            : null;
    }

    private string? ExamineV2(ReadOnlySpan<byte> request)
    {
        var method = Encoding.UTF8.GetString(FindBytes(request, field: 2));
        var path = Encoding.UTF8.GetString(FindBytes(request, field: 3));
        VersionSet = method == "PUT" && path == "/0/version" ? HandOverFiles.ParseVersion(FindBytes(request, field: 4)) : null;
        var attributes = method == "PUT" ? AttributesPath().Match(path) : Match.Empty;
        return etcd.Minor > 6 || (VersionSet is null && !attributes.Success) ? $"is a v2 request: {method} {path}"
            : attributes.Success ? ExamineAttributes(HandOverFiles.ParseId(attributes.Groups[1].Value))
            : null;
    }

    private string? ExamineAttributes(MemberId member) =>
        _everMembers.Contains(member) ? null : $"sets the attributes of {member}, which never was a member";

    private static ReadOnlySpan<byte> FindBytes(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        return Seek(ref reader, field) ? reader.Bytes() : [];
    }

    private static ulong FindNumber(ReadOnlySpan<byte> message, int field)
    {
        var reader = new ProtoReader(message);
        return Seek(ref reader, field) ? reader.Varint() : 0;
    }

    private static bool Seek(ref ProtoReader reader, int field)
    {
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                return true;
            }

            reader.Skip();
        }

        return false;
    }

    [GeneratedRegex("^/0/members/([0-9a-f]{1,16})/attributes$")]
    private static partial Regex AttributesPath();
}
