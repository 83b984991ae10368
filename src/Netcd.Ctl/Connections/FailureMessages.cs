using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>Classifies and formats request failures, in etcdctl's words where it has them.</summary>
internal static class FailureMessages
{
    /// <summary>Returns whether further requests are pointless: no member accepted a connection, or the command has timed out.</summary>
    public static bool IsFinal(Exception problem) =>
        problem is OperationCanceledException
        || (problem is ClusterUnavailableException unavailable
            && unavailable.Failures.All(failure => failure.Exception is HttpRequestException
            {
                HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError,
            }));

    /// <summary>Returns whether a retry may succeed: the members are down or have no leader.</summary>
    public static bool IsTransient(Exception problem) =>
        problem is ClusterUnavailableException or NetcdException { ErrorCode: NetcdErrorCode.RaftInternal };

    /// <summary>Returns whether it is a failed request of either client, or already the error of a command.</summary>
    public static bool IsOfCommand(Exception problem) => problem is CommandException or NetcdException or NetcdV3Exception;

    /// <summary>Converts a failed request to the error of a command. The context precedes the message.</summary>
    public static CommandException ErrorOf(Invocation call, Exception problem, string context = "") => problem switch
    {
        CommandException error => error,
        NetcdV3Exception ofV3 => V3Clients.ErrorOf(ofV3, context),
        _ => new(ExitCode.ServerError, context + Describe(call, problem), problem) { IsTransient = IsTransient(problem) },
    };

    /// <summary>Formats the complete error message of a key command.</summary>
    public static string Describe(Invocation call, Exception problem) => problem switch
    {
        ClusterUnavailableException unavailable => $"Error:  {Summary(unavailable)}\n{Details(unavailable, suffix: "\n")}"
            + CertificateHint(call, unavailable),
        _ => $"Error:  {Format(call, problem)}",
    };

    /// <summary>Formats the failure alone, without the prefix of a command's message.</summary>
    public static string Format(Invocation call, Exception problem) => problem switch
    {
        ClusterUnavailableException unavailable => Summary(unavailable) + CertificateHint(call, unavailable),
        OperationCanceledException { InnerException: ClusterUnavailableException unavailable } =>
            $"context deadline exceeded: the command took more than {call.Global.Text("total-timeout")} (--total-timeout)"
                + $"\n{Details(unavailable, suffix: "\n")}{UnknownOutcomeNote(unavailable)}".TrimEnd(),
        OperationCanceledException => $"context deadline exceeded: the command took more "
            + $"than {call.Global.Text("total-timeout")} (--total-timeout) at {EndpointList.Describe(call)}",
        NetcdException { ErrorCode: not NetcdErrorCode.None } error =>
            $"{(int)error.ErrorCode}: {error.ServerMessage} ({error.Reason}) [{error.Index}]",
        NetcdException { ServerMessage.Length: > 0 } error => error.ServerMessage,
        _ => $"{problem.Message.TrimEnd('.')} (endpoints: {EndpointList.Describe(call)})",
    };

    /// <summary>Formats why one endpoint did not respond, without naming the endpoint.</summary>
    public static string Cause(EndpointFailure failure) =>
        IsConnectionRefused(failure) ? $"dial {AddressOf(failure.Endpoint)}: connect: connection refused"
        : IsConnectTimeout(failure) ? $"dial {AddressOf(failure.Endpoint)}: i/o timeout"
        : IsUnknownHost(failure) ? $"dial tcp: lookup {failure.Endpoint.Host}: no such host"
        : TlsErrorMessages.ToGoMessage(failure.Exception) ?? failure.Reason;

    private static string Summary(ClusterUnavailableException unavailable) =>
        $"client: etcd cluster is unavailable or "
            + $"misconfigured{Details(unavailable, prefix: "; ", suffix: "\n")}{UnknownOutcomeNote(unavailable)}";

    /// <summary>A member refuses a client without a certificate after the handshake, with an alert or without a word.</summary>
    private static string CertificateHint(Invocation call, ClusterUnavailableException unavailable) =>
        !call.IsEtcdctl && !CertificateFlags.HasCertificate(call) && unavailable.Failures.Any(failure =>
            failure.Endpoint.Scheme is "https" or "unixs"
            && failure.Exception is HttpRequestException { InnerException: IOException } refused
            && refused.HttpRequestError != HttpRequestError.SecureConnectionError)
            ? "The member probably wants a client certificate: give --cert and --key.\n"
            : "";

    private static string UnknownOutcomeNote(ClusterUnavailableException unavailable) =>
        unavailable.MayBeDone ? "The change may have been applied anyway.\n" : "";

    private static string Details(ClusterUnavailableException unavailable, string prefix = "", string suffix = "")
    {
        var text = new StringBuilder();
        for (var number = 0; number < unavailable.Failures.Count; number++)
        {
            text.Append(prefix).Append($"error #{number}: ").Append(CauseWithEndpoint(unavailable.Failures[number])).Append(suffix);
        }

        return text.ToString();
    }

    /// <summary>Formats the address as Go does.</summary>
    private static string AddressOf(Uri endpoint) =>
        endpoint.Scheme is "unix" or "unixs"
            ? endpoint.OriginalString.Replace("://", " ", StringComparison.Ordinal)
            : $"tcp {endpoint.Host}:{endpoint.Port}";

    private static bool IsConnectionRefused(EndpointFailure failure) =>
        failure.Exception.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused };

    /// <summary>Returns whether DNS does not know the name or did not respond.</summary>
    private static bool IsUnknownHost(EndpointFailure failure) =>
        failure.Exception.InnerException is SocketException
        {
            SocketErrorCode: SocketError.HostNotFound
            or SocketError.NoData or SocketError.TryAgain
        };

    /// <summary>Returns whether the connection attempt timed out.</summary>
    private static bool IsConnectTimeout(EndpointFailure failure) =>
        failure.Exception is OperationCanceledException { InnerException: TimeoutException };

    private static string CauseWithEndpoint(EndpointFailure failure)
    {
        var endpoint = failure.Endpoint.OriginalString;
        if (IsConnectionRefused(failure) || IsConnectTimeout(failure))
        {
            return Cause(failure); // This message includes the address.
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
