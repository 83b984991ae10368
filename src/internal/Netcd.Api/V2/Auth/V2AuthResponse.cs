using System.Text;
using Netcd.Api.Errors;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Http.Forms;
using Netcd.Server.V2.Auth;

namespace Netcd.Api.V2.Auth;

/// <summary>Shared code for the responses of <c>/v2/auth</c>.</summary>
internal static class V2AuthResponse
{
    public const int BodyBytesMax = 1024 * 1024;

    /// <summary>Writes a value as JSON.</summary>
    public delegate void ValueWriter<in T>(ref GoJsonWriter json, T value);

    /// <summary>Writes nothing, for changes whose response has an empty body.</summary>
    public static void WriteNothing(ref GoJsonWriter json, bool value)
    {
    }

    public static void Write<T>(HttpExchange exchange, T value, ValueWriter<T> write)
    {
        var json = new GoJsonWriter(exchange.Body);
        write(ref json, value);
        if (json.BytesWritten > 0)
        {
            json.Raw("\n"u8);
        }

        json.Flush();
    }

    /// <summary>Writes a user with the full definitions of its roles. Omits the list if it is empty.</summary>
    public static void WriteUserWithRoles(ref GoJsonWriter json, string name, IReadOnlyList<V2Role> roles)
    {
        json.Raw("{\"user\":"u8);
        V2AuthJson.PutText(ref json, name);
        for (var i = 0; i < roles.Count; i++)
        {
            json.Raw(i == 0 ? ",\"roles\":["u8 : ","u8);
            V2AuthJson.Put(ref json, roles[i]);
        }

        json.Raw(roles.Count == 0 ? "}"u8 : "]}"u8);
    }

    /// <summary>Inserts <c>root</c> into a list of names that is sorted bytewise.</summary>
    public static IEnumerable<byte[]> WithRoot(IReadOnlyList<byte[]> names)
    {
        var root = Encoding.UTF8.GetBytes(V2Role.RootName);
        var before = names.TakeWhile(name => name.AsSpan().SequenceCompareTo(root) < 0).ToArray();
        return [.. before, root, .. names.Skip(before.Length)];
    }

    public static bool HasMalformedQuery(HttpExchange exchange)
    {
        var reader = new FormReader(exchange.RawQuery);
        while (reader.Read())
        {
        }

        return reader.Error is not null;
    }

    /// <summary>Writes the error for an unauthorized request, in the format of all endpoints except <c>/v2/keys</c>.</summary>
    public static void WriteDenied(HttpExchange exchange, AccessDecision access)
    {
        var (status, message) = access switch
        {
            AccessDecision.Busy => (503, "netcd: too many pending password checks, try again later"),
            AccessDecision.NoQuorum => (500, "etcdserver: request timed out: nothing was changed; check that a quorum of the members runs"),
            AccessDecision.NeedsV3Root => (401, $"Insufficient credentials: {V3AuthGuard.RootAdvice}"),
            AccessDecision.V2Closed => (401, $"Insufficient credentials: {V3AuthGuard.ClosedAdvice}"),
            _ => (401, "Insufficient credentials"),
        };
        JsonErrorResponse.Write(exchange, status, message);
    }

    public static int StatusOf(V2AuthErrorKind reason) => reason switch
    {
        V2AuthErrorKind.Invalid => 400,
        V2AuthErrorKind.Forbidden => 403,
        V2AuthErrorKind.NotFound => 404,
        V2AuthErrorKind.Conflict => 409,
        _ => throw new ArgumentOutOfRangeException(nameof(reason), reason, "A refusal without a status."),
    };
}
