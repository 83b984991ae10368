using System.Buffers;
using System.Text;
using Grpc.Core;
using Netcd.GoText;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Requests;
using Netcd.Server.Time;
using Netcd.Wire;

namespace Netcd.Api.V3.Calls;

/// <summary>Writes one audit log line per call, in the same format as for v2 requests. Logs keys but never values. Thread-safe.</summary>
internal sealed class V3AuditLog(TimeProvider time, Action<string> write)
{
    private const int TextBytesMax = 1024; // The same limit as for the v2 API.
    private const int KeysMax = 128; // The default limit on operations in a transaction branch.

    /// <summary>Logs a call that ended with <paramref name="code"/>.</summary>
    public void Write(V3Call call, StatusCode code)
    {
        var (origin, request) = (call.Origin, call.Request);
        var output = new ArrayBufferWriter<byte>();
        var json = new GoJsonWriter(output);
        json.Raw("{\"time\":"u8);
        json.Time(time.NowNs());
        json.Raw(",\"remote\":"u8);
        json.Text(Encoding.UTF8.GetBytes(origin.Remote?.ToString() ?? ""));
        var login = request is V3AuthChange { Kind: EntryKind.Authenticate } credentials ? credentials.User : null;
        var isTruncated = WriteName(ref json, ",\"commonName\":"u8, origin.CommonName)
            | WriteName(ref json, ",\"user\":"u8, code == StatusCode.OK && login is not null ? login : call.User)
            | WriteName(ref json, ",\"refusedUser\":"u8, code == StatusCode.OK ? null : login ?? call.RefusedUser);
        json.Raw(",\"method\":\"POST\",\"path\":"u8);
        json.Text(Encoding.UTF8.GetBytes(call.Method.Path));
        var (targetUser, targetRole) = TargetOf(request);
        isTruncated |= WriteName(ref json, ",\"targetUser\":"u8, targetUser)
            | WriteName(ref json, ",\"targetRole\":"u8, targetRole)
            | WriteKeys(ref json, request);
        json.Raw(isTruncated ? ",\"truncated\":true,\"status\":"u8 : ",\"status\":"u8);
        json.Number((long)HttpStatus.Of(code));
        if (code != StatusCode.OK)
        {
            json.Raw(",\"grpcCode\":"u8);
            json.Number((long)code);
        }

        json.Raw("}\n"u8);
        json.Flush();
        write(Encoding.UTF8.GetString(output.WrittenSpan));
    }

    /// <returns>Whether the name was truncated.</returns>
    private static bool WriteName(ref GoJsonWriter json, ReadOnlySpan<byte> field, string? name)
    {
        if (name is null)
        {
            return false;
        }

        json.Raw(field);
        return json.TruncatedText(AuthName.Encode(name), TextBytesMax);
    }

    /// <returns>Whether a key or the list of keys was truncated.</returns>
    private static bool WriteKeys(ref GoJsonWriter json, object? request)
    {
        ReadOnlyMemory<byte>[] keys = [.. KeysOf(request).Take(KeysMax + 1)];
        if (keys.Length == 0)
        {
            return false;
        }

        var isTruncated = keys.Length > KeysMax;
        json.Raw(",\"keys\":"u8);
        for (var i = 0; i < Math.Min(keys.Length, KeysMax); i++)
        {
            json.Raw(i == 0 ? "["u8 : ","u8);
            isTruncated |= json.TruncatedText(keys[i].Span, TextBytesMax);
        }

        json.Raw("]"u8);
        return isTruncated;
    }

    /// <summary>The user and role that a request of the Auth service is about.</summary>
    private static (string? User, string? Role) TargetOf(object? request) => request switch
    {
        V3AuthChange { Kind: EntryKind.UserGrantRole or EntryKind.UserRevokeRole } change => (change.User, change.Role),
        V3AuthChange { Kind: >= EntryKind.UserAdd and <= EntryKind.UserChangePassword } change => (change.User, null),
        V3AuthChange { Kind: >= EntryKind.RoleAdd } change => (null, change.Role),
        _ => default,
    };

    private static IEnumerable<ReadOnlyMemory<byte>> KeysOf(object? request) => request switch
    {
        RangeRequest range => [range.Keys.Key],
        PutRequest put => [put.Key],
        DeleteRangeRequest delete => [delete.Keys.Key],
        TxnRequest txn => txn.Success.Concat(txn.Failure).SelectMany(KeysOf),
        V3AuthChange { Permission: { } permission } => [permission.Keys.Key],
        Messages.LockRequest @lock => [@lock.Name.Memory],
        Messages.UnlockRequest unlock => [unlock.Key.Memory],
        Messages.CampaignRequest campaign => [campaign.Name.Memory],
        Messages.LeaderRequest leader => [leader.Name.Memory],
        Messages.ProclaimRequest { Leader: { } leader } => [leader.Key.Memory],
        Messages.ResignRequest { Leader: { } leader } => [leader.Key.Memory],
        _ => [],
    };
}
