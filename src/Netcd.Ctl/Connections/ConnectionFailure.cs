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

    /// <summary>Gives the error of one of netcdctl's own commands that message and its exit code. Lines before it stay.</summary>
    public static CommandException Unify(Invocation call, CommandException error) => Describe(call, error) is { } cause
        ? new(ExitCode.BadConnection, $"{(error.Message.Split(Prefix) is [var before, _, ..] ? before : "")}{Prefix}{cause}")
        : error;

    /// <summary>Returns null for any other failure, and for a write that may have been applied.</summary>
    public static string? Describe(Invocation call, Exception? failure) => failure switch
    {
        ClusterUnavailableException { MayBeDone: true } or NetcdV3Exception { MayHaveBeenApplied: true } or null => null,
        _ when V3Probe.IsWrongPassword(failure) => $"{failure.Message}. Check the user's name and password.",
        ClusterUnavailableException { Failures: var all } => Describe(call, [.. all.Select(static one => (one.Endpoint, one.Exception))]),
        NetcdV3Exception { Endpoint: { } endpoint, InnerException: { } cause and not NetcdV3Exception } =>
            Describe(call, [(endpoint, cause)]),
        _ => Describe(call, failure.InnerException),
    };

    /// <summary>Describes the last failure at each endpoint. A member that is there says more than one that is missing.</summary>
    public static string? Describe(Invocation call, (Uri Endpoint, Exception Failure)[] attempts)
    {
        var present = Array.FindAll(attempts, static attempt => WhyMissing(attempt.Endpoint, attempt.Failure) is null);
        if (present is [] && attempts is [var first, ..])
        {
            var places = attempts.Select(static attempt => PlaceOf(attempt.Endpoint)).Distinct().Order(StringComparer.Ordinal);
            return $"no member accepts connections at {string.Join(',', places)}: {WhyMissing(first.Endpoint, first.Failure)}. "
                + "Check the address, and that a member runs there.";
        }

        string?[] causes = [.. present.Select(attempt => DescribeTls(call, attempt.Endpoint, attempt.Failure))];
        return causes.Contains(null) ? null : causes.FirstOrDefault();
    }

    private static string PlaceOf(Uri endpoint) => SingleLine.Escape(endpoint.OriginalString);

    private static string? WhyMissing(Uri endpoint, Exception failure) => failure.GetBaseException() switch
    {
        SocketException { SocketErrorCode: SocketError.ConnectionRefused } => "connection refused",
        SocketException { SocketErrorCode: SocketError.HostNotFound or SocketError.NoData or SocketError.TryAgain } => "no such host",
        SocketException { SocketErrorCode: SocketError.HostUnreachable or SocketError.NetworkUnreachable } => "no route to host",
        SocketException { SocketErrorCode: SocketError.AddressNotAvailable } when endpoint.Scheme is "unix" or "unixs" => "no such socket",
        TimeoutException => "i/o timeout",
        _ => null,
    };

    /// <summary>A member refuses a client's certificate after the handshake, with an alert or without a word.</summary>
    private static string? DescribeTls(Invocation call, Uri endpoint, Exception failure)
    {
        var (place, tls) = (PlaceOf(endpoint), TlsErrorMessages.ToGoMessage(failure));
        var isClosed = tls is not null || failure.GetBaseException() is IOException or SocketException or AuthenticationException;
        return endpoint.Scheme is not ("https" or "unixs") || !isClosed ? null
            : tls?.StartsWith("x509: ", StringComparison.Ordinal) == true
                ? $"the certificate of the member at {place} is not trusted: {tls}. Check --cacert, the endpoint's name and the clock."
            : tls?.StartsWith("tls: ", StringComparison.Ordinal) == true ? $"TLS has failed at {place}: {tls}."
            : CertificateFlags.HasCertificate(call)
                ? $"the member at {place} has closed the connection, probably since it refuses the client certificate. Check that "
                    + "--cert is valid, and signed by a CA that the member trusts."
            : $"the member at {place} has closed the connection. It probably wants a client certificate: give --cert and --key.";
    }
}
