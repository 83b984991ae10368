using Netcd.Api.V3.Messages;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Responses;

/// <summary>Builds response headers: cluster ID, member ID, revision and Raft term.</summary>
internal sealed class ResponseHeaders(Member member)
{
    /// <summary>The largest encoded header, with its tag and length.</summary>
    public const int BytesMax = 5 * FieldWriter.VarintFieldBytesMax;

    public ResponseHeader At(long revision) => new()
    {
        ClusterId = member.ClusterId.Value,
        MemberId = member.Id.Value,
        Revision = revision,
        RaftTerm = member.Progress.Term,
    };

    public ResponseHeader AtCurrentRevision() => At(member.V3.Store.CurrentRevision);

    /// <summary>Writes the header as field 1 of a response, without allocating.</summary>
    public void Write(ref FieldWriter response, long revision)
    {
        var header = new FieldWriter(stackalloc byte[BytesMax]);
        header.Varint(field: 1, member.ClusterId.Value);
        header.Varint(field: 2, member.Id.Value);
        header.Varint(field: 3, (ulong)revision);
        header.Varint(field: 4, member.Progress.Term);
        response.Bytes(field: 1, header.Written);
    }
}
