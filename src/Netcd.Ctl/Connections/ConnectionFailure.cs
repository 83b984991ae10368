using System.Net.Sockets;
using System.Security.Authentication;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>The one message for a missing member, for a bad certificate and for a wrong password, whichever client has met it.</summary>
internal static class ConnectionFailure
{
    private const string Prefix = "Error:  ";
    private const string NoMember = "no member accepts connections";

    /// <summary>Gives the error of one of netcdctl's own commands that message and its exit code. Lines before it stay.</summary>
    public static CommandException Unify(Invocation call, CommandException error) => Describe(call, error) is { } cause
        ? new(ExitCode.BadConnection, $"{(error.Message.Split(Prefix) is [var before, _, ..] ? before : "")}{Prefix}{cause}")
        : error;

    /// <summary>Returns null for any other failure, and for a write that may have been applied.</summary>
    public static string? Describe(Invocation call, Exception? failure) => failure switch
    {
        ClusterUnavailableException { MayBeDone: true } or NetcdV3Exception { MayHaveBeenApplied: true } or null => null,
        _ when V3Probe.IsWrongPassword(failure) => $"{failure.Message}. Check --user and its password.",
        ClusterUnavailableException unavailable => Describe(call, unavailable.Failures),
        NetcdV3Exception { Endpoint: { } endpoint, InnerException: { } cause and not NetcdV3Exception } => Describe(call, endpoint, cause),
        _ => Describe(call, failure.InnerException),
    };

    /// <summary>A member that is there says more than one that is missing.</summary>
    private static string? Describe(Invocation call, IEnumerable<EndpointFailure> failures)
    {
        string?[] causes = [.. failures.Select(failure => Describe(call, failure.Endpoint, failure.Exception))];
        return causes.Contains(null) ? null : causes.MinBy(static cause => cause!.StartsWith(NoMember, StringComparison.Ordinal));
    }

    private static string? Describe(Invocation call, Uri endpoint, Exception failure)
    {
        var (given, isSecure) = (EndpointList.Describe(call), endpoint.Scheme is "https" or "unixs");
        var place = SingleLine.Escape(given.Contains(endpoint.Authority, StringComparison.Ordinal) ? given : endpoint.OriginalString);
        var tls = isSecure ? TlsErrorMessages.ToGoMessage(failure) : null;
        var missing = failure.GetBaseException() switch
        {
            SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "connection refused",
            SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } => "no such host",
            SocketException { SocketErrorCode: SocketError.HostUnreachable or SocketError.NetworkUnreachable } => "no route to host",
            SocketException when endpoint.Scheme == "unix" => "no such socket",
            TimeoutException => "i/o timeout",
            _ => null,
        };
        return missing is not null ? $"{NoMember} at {place}: {missing}. Check --endpoints, and that a member runs there."
            : tls?.StartsWith("x509: ", StringComparison.Ordinal) == true
                ? $"the certificate of the member at {place} is not trusted: {tls}. Check --cacert, the endpoint's name and the clock."
            : tls?.StartsWith("tls: ", StringComparison.Ordinal) == true ? $"TLS has failed at {place}: {tls}."
            : !isSecure || (tls is null && failure.GetBaseException() is not (IOException or SocketException or AuthenticationException))
                ? null
            : CertificateFlags.HasCertificate(call)
                ? $"the member at {place} has closed the connection, probably since it refuses the client certificate. Check that "
                    + "--cert is valid, and signed by a CA that the member trusts."
            : $"the member at {place} has closed the connection. It probably wants a client certificate: give --cert and --key.";
    }
}
