using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Api.Errors;
using Netcd.Api.Members;
using Netcd.Api.V2.Auth;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Cluster;

namespace Netcd.Api.V2.Members;

/// <summary>Serves <c>/v2/members</c>: lists, adds, updates and removes members.</summary>
internal sealed class V2MembersEndpoint(
    Member member, V3AuthGuard guard, ClusterIdHeader clusterId, ILogger logger)
{
    private const int BodyBytesMax = 1024 * 1024;

    /// <summary>The path prefix of this endpoint. The rest of the path is a member ID.</summary>
    public static ReadOnlySpan<byte> Prefix => "/v2/members"u8;

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        switch (exchange.Method)
        {
            case RequestMethod.Get:
                clusterId.AddTo(exchange);
                Get(exchange);
                return ValueTask.CompletedTask;
            case RequestMethod.Post or RequestMethod.Put or RequestMethod.Delete:
                return ChangeAsync(exchange);
            default:
                TextPage.MethodNotAllowed(exchange, "GET,POST,DELETE,PUT"u8);
                return ValueTask.CompletedTask;
        }
    }

    private async ValueTask ChangeAsync(HttpExchange exchange)
    {
        var decision = await guard.CheckMembershipChangeAsync(exchange);
        if (decision != AccessDecision.Granted)
        {
            V2AuthResponse.WriteDenied(exchange, decision);
            return;
        }

        clusterId.AddTo(exchange);
        await (exchange.Method switch
        {
            RequestMethod.Post => AddAsync(exchange),
            RequestMethod.Put => UpdateAsync(exchange),
            _ => RemoveAsync(exchange),
        });
    }

    private void Get(HttpExchange exchange)
    {
        var rest = Subpath(exchange);
        if (rest.IsEmpty)
        {
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            MembersJson.WriteList(exchange.Body, member.Cluster.Members.Values);
        }
        else if (!rest.SequenceEqual("leader"u8))
        {
            JsonErrorResponse.Write(exchange, statusCode: 404, "Not found");
        }
        else if (member.Cluster.Members.TryGetValue(member.Progress.Leader, out var leader))
        {
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            MembersJson.WriteOne(exchange.Body, leader);
        }
        else
        {
            JsonErrorResponse.Write(exchange, statusCode: 503, "During election");
        }
    }

    private async ValueTask AddAsync(HttpExchange exchange)
    {
        if (await ReadUrlsAsync(exchange) is not { } urls)
        {
            return;
        }

        // No cancellation token is needed: every change times out.
        switch (await member.Changes.AddAsync(urls, IsForced(exchange), CancellationToken.None))
        {
            case MembershipResult.Done(var added):
                exchange.StatusCode = 201;
                exchange.AddHeader("Content-Type"u8, "application/json"u8);
                MembersJson.WriteOne(exchange.Body, added);
                break;
            case MembershipResult.Failed { Failure: MembershipFailure.IdExists or MembershipFailure.PeerUrlExists } failed:
                JsonErrorResponse.Write(exchange, statusCode: 409, MembershipErrors.CauseOf(failed.Failure));
                break;
            case MembershipResult.Failed { Failure: MembershipFailure.BadPeerUrl } failed:
                WriteFailure(exchange, statusCode: 409, $"adding member at {string.Join(", ", urls)}", failed);
                break;
            case MembershipResult.Failed failed:
                WriteInternalError(exchange, $"adding member at {string.Join(", ", urls)}", failed);
                break;
        }
    }

    private async ValueTask UpdateAsync(HttpExchange exchange)
    {
        if (!TryReadId(exchange, out var id) || await ReadUrlsAsync(exchange) is not { } urls)
        {
            return;
        }

        switch (await member.Changes.UpdateAsync(id, urls, IsForced(exchange), CancellationToken.None))
        {
            case MembershipResult.Done:
                exchange.StatusCode = 204;
                break;
            case MembershipResult.Failed { Failure: MembershipFailure.PeerUrlExists } failed:
                JsonErrorResponse.Write(exchange, statusCode: 409, MembershipErrors.CauseOf(failed.Failure));
                break;
            case MembershipResult.Failed { Failure: MembershipFailure.IdNotFound }:
                JsonErrorResponse.Write(exchange, statusCode: 404, $"No such member: {id}");
                break;
            case MembershipResult.Failed { Explanation: not null } failed:
                WriteFailure(exchange, statusCode: 409, $"updating member {id}", failed); // etcd never rejects such an update.
                break;
            case MembershipResult.Failed failed:
                WriteInternalError(exchange, $"updating member {id}", failed);
                break;
        }
    }

    private async ValueTask RemoveAsync(HttpExchange exchange)
    {
        if (!TryReadId(exchange, out var id))
        {
            return;
        }

        switch (await member.Changes.RemoveAsync(id, IsForced(exchange), CancellationToken.None))
        {
            case MembershipResult.Done:
                exchange.StatusCode = 204;
                break;
            case MembershipResult.Failed { Failure: MembershipFailure.IdRemoved }:
                JsonErrorResponse.Write(exchange, statusCode: 410, $"Member permanently removed: {id}");
                break;
            case MembershipResult.Failed { Failure: MembershipFailure.IdNotFound }:
                JsonErrorResponse.Write(exchange, statusCode: 404, $"No such member: {id}");
                break;
            case MembershipResult.Failed failed:
                WriteInternalError(exchange, $"removing member {id}", failed);
                break;
        }
    }

    /// <summary>
    /// Writes status 500, as etcd does for every other failure, and logs the cause. If netcd has an explanation, the body includes it:
    /// etcd's clients look only at the status.
    /// </summary>
    private void WriteInternalError(HttpExchange exchange, string change, MembershipResult.Failed failed) =>
        WriteFailure(exchange, statusCode: 500, change, failed);

    /// <summary>
    /// Logs and writes a failure. Errors that etcd does not have use status 409, for which etcd's clients show the message. On 500 they
    /// try the next member and finally report that the cluster is unavailable.
    /// </summary>
    private void WriteFailure(HttpExchange exchange, int statusCode, string change, MembershipResult.Failed failed)
    {
        var cause = MembershipErrors.CauseOf(failed.Failure);
        ApiLog.MembershipChangeFailed(logger, change, cause);
        JsonErrorResponse.Write(
            exchange,
            statusCode,
            failed.Explanation is { } explanation
                ? $"{cause}: {explanation}; ?force=true does it all the same"
                : "Internal Server Error");
    }

    /// <summary>
    /// Returns whether the operator asked to skip the safety checks. This is a netcd extension: etcd ignores the query here.
    /// </summary>
    private static bool IsForced(HttpExchange exchange) => exchange.RawQuery.SequenceEqual("force=true"u8);

    /// <summary>Returns the path after the prefix, without the leading slash.</summary>
    private static ReadOnlySpan<byte> Subpath(HttpExchange exchange)
    {
        var rest = exchange.Path[Prefix.Length..];
        return rest.IsEmpty ? rest : rest[1..];
    }

    /// <summary>Parses the member ID in the path. Writes the error response if that fails.</summary>
    private static bool TryReadId(HttpExchange exchange, out MemberId id)
    {
        id = MemberId.None;
        var rest = Subpath(exchange);
        if (rest.IsEmpty)
        {
            TextPage.MethodNotAllowed(exchange, allow: default);
            return false;
        }

        // .NET ignores NUL bytes after a number, but Go does not.
        if (!rest.Contains((byte)0)
            && ulong.TryParse(rest, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value))
        {
            id = new MemberId(value);
            return true;
        }

        JsonErrorResponse.WriteBytes(exchange, statusCode: 404, [.. "No such member: "u8, .. rest]);
        return false;
    }

    /// <summary>Parses the URLs in the body. Writes the error response and returns null if they are invalid.</summary>
    private static async ValueTask<IReadOnlyList<string>?> ReadUrlsAsync(HttpExchange exchange)
    {
        if (!IsJson(exchange.ContentType))
        {
            JsonErrorResponse.WriteBytes(
                exchange,
                statusCode: 415,
                [.. "Bad Content-Type "u8, .. exchange.ContentType, .. ", accept application/json"u8]);
            return null;
        }

        var body = await exchange.ReadBodyAsync(BodyBytesMax);
        if (RequestBodyError.Of(body, BodyBytesMax) is { } incomplete)
        {
            JsonErrorResponse.Write(exchange, statusCode: 400, incomplete);
            return null;
        }

        if (PeerUrlsParser.TryRead(body.Bytes, out var urls, out var problem))
        {
            return urls;
        }

        JsonErrorResponse.Write(exchange, statusCode: 400, problem);
        return null;
    }

    /// <summary>Checks the content type. etcd ignores case and spaces only if it has parameters.</summary>
    private static bool IsJson(ReadOnlySpan<byte> contentType)
    {
        var semicolon = contentType.IndexOf((byte)';');
        return semicolon < 0
            ? contentType.SequenceEqual("application/json"u8)
            : Ascii.EqualsIgnoreCase(contentType[..semicolon].Trim((byte)' '), "application/json"u8);
    }
}
