using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>Creates v3 clients for the commands of the v2 table. Those of the v3 table use <see cref="V3Session"/>.</summary>
internal static class V3Clients
{
    /// <summary>Creates a client for the cluster that the flags name. It connects at its first request.</summary>
    /// <remarks>This may prompt for a password. Beside a v2 client, use <see cref="Open(NetcdClientOptions)"/>.</remarks>
    public static NetcdV3Client Open(Invocation call) => new(OptionsOf(call));

    /// <summary>Creates a client with the endpoints, credentials and certificates of a v2 client.</summary>
    public static NetcdV3Client Open(NetcdClientOptions v2) => new(OptionsOf(v2));

    /// <summary>Creates a v2 client for the same endpoints. v3 users are no v2 users, and failed logins are throttled.</summary>
    public static NetcdClient OpenV2AsGuest(NetcdV3Client v3) => new(new NetcdClientOptions
    {
        Endpoints = v3.Options.Endpoints,
        Authorities = v3.Options.Authorities,
        Certificate = v3.Options.Certificate,
        Intermediates = v3.Options.Intermediates,
        AuthoritiesProvider = v3.Options.AuthoritiesProvider,
        CertificateProvider = v3.Options.CertificateProvider,
        Proxy = v3.Options.Proxy,
    });

    /// <summary>Converts a failed v3 request to the error of a command.</summary>
    public static CommandException ErrorOf(NetcdV3Exception problem, string context = "") => new(
        ExitCode.ServerError,
        $"{context}Error:  {problem.Message}{(problem.MayHaveBeenApplied ? "\nThe change may have been applied anyway." : "")}",
        problem)
    {
        IsTransient = problem.IsTransient || problem.Message is V3Errors.Compacted or V3Errors.LeaseNotFound,
    };

    public static NetcdV3ClientOptions OptionsOf(Invocation call) => OptionsOf(V2Session.OptionsOf(call));

    /// <summary>Converts v2 options. The request timeout keeps its default, because in v3 it covers all failover attempts.</summary>
    public static NetcdV3ClientOptions OptionsOf(NetcdClientOptions v2)
    {
        var options = new NetcdV3ClientOptions
        {
            Endpoints = v2.Endpoints,
            UserName = v2.UserName,
            Password = v2.Password,
            Authorities = v2.Authorities,
            Certificate = v2.Certificate,
            Intermediates = v2.Intermediates,
            AuthoritiesProvider = v2.AuthoritiesProvider,
            CertificateProvider = v2.CertificateProvider,
            ConnectTimeout = v2.ConnectTimeout,
            Proxy = v2.Proxy,
            Time = v2.Time,
        };
        return v2.RequestTimeout > options.RequestTimeout ? options with { RequestTimeout = v2.RequestTimeout } : options;
    }
}
