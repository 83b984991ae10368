using System.Diagnostics;
using System.Runtime.CompilerServices;
using Netcd.Api.Audit;
using Netcd.Api.V2.Auth;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Server.Admission;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;
using Netcd.Server.V2.Auth;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Api.V2.Keys;

/// <summary>Serves <c>/v2/keys</c>: validates a request, then reads, watches or proposes a command to Raft.</summary>
internal sealed class V2KeysEndpoint(
    Member member, V2Authorizer access, V3AuthGuard guard, ClusterIdHeader clusterId, V2RequestMetrics metrics)
{
    /// <summary>The limit on a written key's length times its depth, which bounds what the key adds to a snapshot.</summary>
    private const long LengthTimesDepthMax = 8 * 1024 * 1024;

    private readonly V2ResponseWriter _responseWriter = new(member);
    private readonly V2WatchHandler _watch =
        new(member.V2Store, new V2ResponseWriter(member), new WatchHints(member.Clock), guard, member.Guards, member.Threads);

    /// <summary>The path prefix of this endpoint. The rest of the path is the key.</summary>
    public static ReadOnlySpan<byte> Prefix => "/v2/keys"u8;

    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method is RequestMethod.Other or RequestMethod.Options or RequestMethod.Connect)
        {
            TextPage.MethodNotAllowed(exchange, "HEAD,GET,PUT,POST,DELETE"u8);
            return ValueTask.CompletedTask;
        }

        clusterId.AddTo(exchange);
        if (V2FormReader.MayHaveBody(exchange))
        {
            return HandleWithBodyAsync(exchange);
        }

        if (exchange.RawQuery.IsEmpty)
        {
            return AuthorizeAndExecute(exchange, V2Request.Default); // Fast path for most reads: nothing to parse or allocate.
        }

        var form = new V2Form();
        return ParseAndExecute(exchange, form, V2FormReader.ReadQuery(exchange, form));
    }

    private async ValueTask HandleWithBodyAsync(HttpExchange exchange)
    {
        var form = new V2Form();
        var bodyProblem = await V2FormReader.ReadBodyAsync(exchange, form);
        var queryProblem = V2FormReader.ReadQuery(exchange, form);
        await ParseAndExecute(exchange, form, bodyProblem ?? queryProblem);
    }

    private ValueTask ParseAndExecute(HttpExchange exchange, V2Form form, string? formProblem)
    {
        var isGet = exchange.Method == RequestMethod.Get;
        var request = V2Request.Default;
        var error = formProblem is null
            ? V2RequestParser.Parse(form, isGet, out request)
            : V2Errors.MalformedForm(formProblem);
        if (error is null)
        {
            return AuthorizeAndExecute(exchange, request);
        }

        V2ResponseWriter.WriteError(exchange, error);
        return ValueTask.CompletedTask;
    }

    private ValueTask AuthorizeAndExecute(HttpExchange exchange, V2Request request)
    {
        AuditEntry.Of(exchange)?.RecordOptions(request);
        if (!V2Admission.IsWatch(exchange, request))
        {
            member.SlowRequests.Start(V2TimedRequest.Of(exchange).With(request));
        }

        var authVersion = request.Quorum ? member.V2AuthRecords.Version : null;
        var hasV2Auth = access.IsAuthEnabled;
        if (!hasV2Auth && !guard.IsClosed)
        {
            return Admit(exchange, request, authVersion);
        }

        authVersion ??= member.V2AuthRecords.Version;
        var checking = guard.CheckKeyAsync(exchange, request.Recursive, hasV2Auth);
        return checking.IsCompletedSuccessfully
            ? ExecuteIfGranted(checking.Result, exchange, request, authVersion)
            : ExecuteIfGrantedAsync(checking, exchange, request, authVersion);
    }

    private async ValueTask ExecuteIfGrantedAsync(
        ValueTask<AccessDecision> checking, HttpExchange exchange, V2Request request, StoreNode? authVersion) =>
        await ExecuteIfGranted(await checking, exchange, request, authVersion);

    private ValueTask ExecuteIfGranted(AccessDecision decision, HttpExchange exchange, V2Request request, StoreNode? authVersion)
    {
        if (decision == AccessDecision.Granted)
        {
            return Admit(exchange, request, authVersion);
        }

        V2Admission.CountDenied(member, exchange);
        WriteError(exchange, decision);
        return ValueTask.CompletedTask;
    }

    private static void WriteError(HttpExchange exchange, AccessDecision decision) => V2ResponseWriter.WriteError(exchange, decision switch
    {
        AccessDecision.Busy => V2Errors.TooManyLogins,
        AccessDecision.V2Closed => V2Errors.AuthRequired with { Cause = V3AuthGuard.ClosedAdvice },
        _ => V2Errors.AuthRequired,
    });

    private ValueTask Admit(HttpExchange exchange, V2Request request, StoreNode? authVersion)
    {
        if (!V2Admission.TryAdmit(member, exchange, request, out var requester))
        {
            return ValueTask.CompletedTask;
        }

        var path = KeySpaces.Client.Append(exchange.Path[Prefix.Length..]);
        if (V2Admission.IsWatch(exchange, request))
        {
            return WatchAsync(exchange, path, request, requester with { IsMetered = false }); // Others cause its events.
        }

        requester = requester with { Request = V2TimedRequest.Of(exchange) };
        var executing = V2Admission.WaitForTurnAsync(exchange, requester) is { IsCompleted: false } turn
            ? DispatchInTurnAsync(turn, exchange, path, request, authVersion, requester)
            : Dispatch(exchange, path, request, authVersion, requester);
        if (!executing.IsCompletedSuccessfully)
        {
            return CountWhenDoneAsync(executing, exchange, requester);
        }

        Count(exchange, requester);
        return executing;
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask CountWhenDoneAsync(ValueTask executing, HttpExchange exchange, Requester requester)
    {
        await executing;
        Count(exchange, requester);
    }

    private void Count(HttpExchange exchange, Requester requester)
    {
        requester.CountResponse(exchange.ResponseBytes);
        requester.CountTime(member.SlowRequests.End(V2TimedRequest.Of(exchange), member.Clock.GetTimestamp()));
    }

    private async ValueTask WatchAsync(HttpExchange exchange, KeyPath path, V2Request request, Requester requester)
    {
        try
        {
            await _watch.WatchAsync(exchange, path, request);
        }
        finally
        {
            requester.CountResponse(exchange.ResponseBytes);
            requester.EndWatch();
        }
    }

    private async ValueTask DispatchInTurnAsync(
        Task turn, HttpExchange exchange, KeyPath path, V2Request request, StoreNode? authVersion, Requester requester)
    {
        await turn;
        await Dispatch(exchange, path, request, authVersion, requester);
    }

    /// <summary>Executes an admitted request. <c>authVersion</c> identifies the users and roles that it was authorized against.</summary>
    private ValueTask Dispatch(HttpExchange exchange, KeyPath path, V2Request request, StoreNode? authVersion, Requester requester)
    {
        var kind = KindOf(exchange.Method, request.Quorum);
        metrics.Received(kind);
        switch (kind)
        {
            case V2RequestKind.Get or V2RequestKind.Head:
                return ReadAsync(exchange, kind, path, request, requester);
            case V2RequestKind.QuorumGet:
                return ReadLinearizableAsync(exchange, path, request, authVersion, requester);
            case V2RequestKind.Put or V2RequestKind.Post when IsTooDeep(path):
                V2ResponseWriter.WriteError(exchange, member.Guards.Report(Guard.FixedLimit, V2Errors.KeyTooDeep(LengthTimesDepthMax)));
                return ValueTask.CompletedTask;
            default:
                return WriteAsync(exchange, kind, path, request, authVersion, requester);
        }
    }

    private static bool IsTooDeep(KeyPath path) => (long)path.Span.Length * path.Depth > LengthTimesDepthMax;

    private static V2RequestKind KindOf(RequestMethod method, bool quorum) => method switch
    {
        RequestMethod.Get => quorum ? V2RequestKind.QuorumGet : V2RequestKind.Get,
        RequestMethod.Head => V2RequestKind.Head,
        RequestMethod.Put => V2RequestKind.Put,
        RequestMethod.Post => V2RequestKind.Post,
        RequestMethod.Delete => V2RequestKind.Delete,
        _ => throw new UnreachableException($"{method} was refused before."),
    };

    private ValueTask ReadAsync(HttpExchange exchange, V2RequestKind kind, KeyPath path, V2Request request, Requester requester)
    {
        var started = Stopwatch.GetTimestamp();
        switch (member.V2Store.Get(path))
        {
            case V2GetResult.Found found:
                var written = _responseWriter.WriteReadAsync(exchange, found, request.Recursive, member.Clock.NowNs(), requester);
                metrics.Completed(kind, Stopwatch.GetElapsedTime(started)); // Exclude the time to send, which depends on the client.
                return written;
            case V2GetResult.NotFound refused:
                WriteError(exchange, kind, refused.Error);
                return ValueTask.CompletedTask;
            default:
                throw new UnreachableException("Unexpected read result.");
        }
    }

    private async ValueTask ReadLinearizableAsync(
        HttpExchange exchange, KeyPath path, V2Request request, StoreNode? authVersion, Requester requester)
    {
        if (await TryCatchUpAsync(exchange, V2RequestKind.QuorumGet, request, authVersion))
        {
            await ReadAsync(exchange, V2RequestKind.QuorumGet, path, request, requester);
        }
    }

    /// <summary>Waits for the read index, and obeys the users and roles that it brings. If false, the response is an error.</summary>
    private async ValueTask<bool> TryCatchUpAsync(HttpExchange exchange, V2RequestKind kind, V2Request request, StoreNode? authVersion)
    {
        if (await member.Proposals.ConfirmLeadershipAsync(V2TimedRequest.Of(exchange), CancellationToken.None) is { } failed)
        {
            WriteError(exchange, kind, failed);
            return false;
        }

        if ((guard.IsClosed || !member.V2AuthRecords.IsUnchangedSince(authVersion))
            && await guard.CheckKeyAsync(exchange, request.Recursive, access.IsAuthEnabled) is var decision
            && decision != AccessDecision.Granted)
        {
            WriteError(exchange, decision);
            metrics.Failed(kind, exchange.StatusCode);
            return false;
        }

        return true;
    }

    private async ValueTask WriteAsync(
        HttpExchange exchange, V2RequestKind kind, KeyPath path, V2Request request, StoreNode? authVersion, Requester requester)
    {
        var started = Stopwatch.GetTimestamp();

        // A v2 entry names no user, so only this member can refuse an old password.
        var hasV2Auth = authVersion is not null && V2AuthRecords.IsEnabledIn(member.V2Store);
        if ((hasV2Auth || guard.MayBeClosed) && !await TryCatchUpAsync(exchange, kind, request, authVersion))
        {
            return;
        }

        var command = V2CommandFactory.Of(kind, path, request, member.Clock);

        // No cancellation token is needed: both waits time out.
        using var room = new Reservation();
        if (await member.Prefixes.ReserveV2Async(room, command, CancellationToken.None) is { Cause: var cause } refusal)
        {
            V2ResponseWriter.WriteError(exchange, refusal.IsOverQuota ? V2Errors.OverQuota(cause) : V2Errors.ProposalFailed(cause));
            metrics.Failed(kind, exchange.StatusCode);
            return;
        }

        var from = requester with { Left = exchange.Closed };
        switch (await member.Proposals.ProposeAsync(command, from, completeInline: true, CancellationToken.None))
        {
            case ProposalResult.V2Applied { Result: V2WriteResult.Done done }:
                _responseWriter.WriteSuccess(exchange, done.Event, request.NoValueOnSuccess);
                metrics.Completed(kind, Stopwatch.GetElapsedTime(started));
                break;
            case ProposalResult.V2Applied { Result: V2WriteResult.Refused refused }:
                WriteError(exchange, kind, refused.Error);
                break;
            case ProposalResult.Failed failed:
                WriteError(exchange, kind, failed);
                break;
            case var other:
                throw new UnreachableException($"A write cannot end as {other}.");
        }
    }

    private void WriteError(HttpExchange exchange, V2RequestKind kind, V2StoreError error)
    {
        V2ResponseWriter.WriteError(exchange, error);
        metrics.Failed(kind, exchange.StatusCode);
    }

    private void WriteError(HttpExchange exchange, V2RequestKind kind, ProposalResult.Failed failed)
    {
        V2ResponseWriter.WriteError(exchange, V2Errors.ProposalFailed(failed.Cause));
        metrics.Failed(kind, exchange.StatusCode);
    }
}
