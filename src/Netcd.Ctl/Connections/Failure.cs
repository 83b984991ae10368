using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Client;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Connections;

/// <summary>Says why a request failed, in etcdctl's words where it has some.</summary>
internal static class Failure
{
    /// <summary>Whether no member could be called, or the time of the command is over: no other request would do better.</summary>
    public static bool IsFinal(Exception problem) =>
        problem is OperationCanceledException
        || (problem is ClusterUnavailableException none && none.Failures.All(failure => failure.Exception is HttpRequestException
        {
            HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError,
        }));

    /// <summary>Whether the same request may succeed later: members are down, or have no leader.</summary>
    public static bool MayPass(Exception problem) =>
        problem is ClusterUnavailableException or NetcdException { ErrorCode: NetcdErrorCode.RaftInternal };

    /// <summary>The whole message of a command about keys.</summary>
    public static string Describe(Invocation call, Exception problem) => problem switch
    {
        ClusterUnavailableException none => $"Error:  {Summary(none)}\n{Details(none, end: "\n")}",
        _ => $"Error:  {InWords(call, problem)}",
    };

    /// <summary>The problem alone, without the rest of a command's message.</summary>
    public static string InWords(Invocation call, Exception problem) => problem switch
    {
        ClusterUnavailableException none => Summary(none),
        OperationCanceledException { InnerException: ClusterUnavailableException none } =>
            $"context deadline exceeded: the command took more than {call.Global.Text("total-timeout")} (--total-timeout)\n{Details(none, end: "\n")}{Fate(none)}".TrimEnd(),
        OperationCanceledException => $"context deadline exceeded: the command took more than {call.Global.Text("total-timeout")} (--total-timeout) at {EndpointList.Describe(call)}",
        NetcdException { ErrorCode: not NetcdErrorCode.None } refusal =>
            $"{(int)refusal.ErrorCode}: {refusal.ServerMessage} ({refusal.Reason}) [{refusal.Index}]",
        NetcdException { ServerMessage.Length: > 0 } refusal => refusal.ServerMessage,
        _ => $"{problem.Message.TrimEnd('.')} (endpoints: {EndpointList.Describe(call)})",
    };

    /// <summary>Why one endpoint gave no answer, without its name.</summary>
    public static string Cause(EndpointFailure failure) => IsRefused(failure) ? $"dial {AddressOf(failure.Endpoint)}: connect: connection refused"
        : IsUnanswered(failure) ? $"dial {AddressOf(failure.Endpoint)}: i/o timeout"
        : IsUnknownHost(failure) ? $"dial tcp: lookup {failure.Endpoint.Host}: no such host"
        : TlsProblem.InWordsOfGo(failure.Exception, failure.Endpoint.Host) ?? failure.Reason;

    private static string Summary(ClusterUnavailableException none) =>
        $"client: etcd cluster is unavailable or misconfigured{Details(none, begin: "; ", end: "\n")}{Fate(none)}";

    private static string Fate(ClusterUnavailableException none) => none.MayBeDone ? "The change may be done all the same.\n" : "";

    private static string Details(ClusterUnavailableException none, string begin = "", string end = "")
    {
        var text = new StringBuilder();
        for (var number = 0; number < none.Failures.Count; number++)
        {
            text.Append(begin).Append($"error #{number}: ").Append(Named(none.Failures[number])).Append(end);
        }

        return text.ToString();
    }

    /// <summary>As Go names it.</summary>
    private static string AddressOf(Uri endpoint) =>
        endpoint.Scheme is "unix" or "unixs" ? endpoint.OriginalString.Replace("://", " ", StringComparison.Ordinal) : $"tcp {endpoint.Host}:{endpoint.Port}";

    private static bool IsRefused(EndpointFailure failure) =>
        failure.Exception.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused };

    /// <summary>Whether the name service does not have the name, or does not answer.</summary>
    private static bool IsUnknownHost(EndpointFailure failure) =>
        failure.Exception.InnerException is SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain };

    /// <summary>Whether nobody said yes or no to a connection.</summary>
    private static bool IsUnanswered(EndpointFailure failure) => failure.Exception is OperationCanceledException { InnerException: TimeoutException };

    private static string Named(EndpointFailure failure)
    {
        var endpoint = failure.Endpoint.OriginalString;
        if (IsRefused(failure) || IsUnanswered(failure))
        {
            return Cause(failure); // It has the address.
        }

        return failure.Exception switch
        {
            OperationCanceledException => $"client: endpoint {endpoint} exceeded header timeout",
            HttpRequestException { StatusCode: HttpStatusCode.ServiceUnavailable } => $"client: etcd member {endpoint} has no leader",
            HttpRequestException { StatusCode: HttpStatusCode.BadGateway } =>
                $"client: etcd member {endpoint} returns server error [Bad Gateway]",
            _ => $"{endpoint}: {Cause(failure)}",
        };
    }
}
