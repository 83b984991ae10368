using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Connections;

/// <summary>How a v3 command reaches one cluster.</summary>
/// <param name="Endpoints">The endpoints as the user wrote them, which is how they are printed.</param>
/// <param name="Options">The client options, without endpoints.</param>
/// <param name="PrefersTls">Whether an endpoint without a scheme uses TLS.</param>
internal sealed record V3Target(IReadOnlyList<string> Endpoints, NetcdV3ClientOptions Options, bool PrefersTls)
{
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(24); // The limit of the system's timers.
    private static readonly TimeSpan KeepAliveTimeMin = TimeSpan.FromSeconds(10); // As in gRPC for Go: servers refuse frequent pings.
    private static readonly TimeSpan KeepAliveTimeoutMin = TimeSpan.FromSeconds(1);

    /// <summary>Reads the global flags.</summary>
    /// <exception cref="CommandException">A flag or a file that it names is invalid.</exception>
    public static V3Target OfGlobalFlags(Invocation call, TimeSpan requestTimeout)
    {
        var flags = call.Global;
        var (domain, acceptsHttp) = (flags.Text("discovery-srv"), flags.Switch("insecure-discovery"));
        string[] endpoints = domain.Length > 0
            ? [.. Discover(call, domain, acceptsHttp).Select(url => url.OriginalString)]
            : [.. (flags.IsGiven("endpoints") ? flags.List("endpoints") : [flags.Text("endpoints")])
                .SelectMany(list => list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))];
        foreach (var name in (string[])["cert", "key", "cacert"])
        {
            V3Exit.Require(!flags.IsGiven(name) || flags.Text(name).Length > 0, $"empty string is passed to --{name} option");
        }

        if (flags.IsGiven("cacert"))
        {
            CertificateFlags.SkipUnneededSystemCas(call);
        }

        var target = Of(call, endpoints, flags, prefix: "", requestTimeout);
        return target with
        {
            Options = target.Options with
            {
                ServerName = domain.Length > 0 && !acceptsHttp ? domain : null,
                InsecureSkipTlsVerify = flags.Switch("insecure-skip-tls-verify"),
            },
        };
    }

    /// <summary>Reads certificates and credentials from the flags with a prefix, such as <c>dest-</c>.</summary>
    public static V3Target Of(Invocation call, IReadOnlyList<string> endpoints, ParsedFlags flags, string prefix, TimeSpan requestTimeout)
    {
        // As in etcdctl, a token beats a user. It is not for the destination of make-mirror.
        var token = prefix.Length == 0 ? flags.Text("auth-jwt-token") : "";
        V3Exit.Require(token.All(static character => character is >= ' ' and <= '~'), "--auth-jwt-token is not printable ASCII");
        var (user, password) = token.Length > 0 ? ("", "") : (flags.Text($"{prefix}user"), flags.Text($"{prefix}password"));
        if (user.Length > 0 && password.Length == 0)
        {
            (user, password) = prefix.Length == 0
                ? Credentials.OfLogin(call, user, flags.Text("password-file"), variable: "", "Password: ")
                : Credentials.Of(call, user, file: "", variable: "", "Destination Password: ");
        }
        else if (password.Length > 0 && password == call.Variable("ETCDCTL_PASSWORD"))
        {
            call.PasswordHint.Inspect(password, "ETCDCTL_PASSWORD");
        }

        NetcdClientOptions tls;
        try
        {
            tls = CertificateFlags.Load(new(), flags.Text($"{prefix}cacert"), flags.Text($"{prefix}cert"), flags.Text($"{prefix}key"));
        }
        catch (CommandException unusable)
        {
            throw V3Exit.Usage(unusable.Message);
        }

        var keepAlive = call.Global.Duration("keepalive-time");
        var options = V3Clients.OptionsOf(tls) with
        {
            UserName = user.Length > 0 && password.Length > 0 ? Credentials.RequireUtf8(user, "The user name") : null,
            Password = Credentials.RequireUtf8(password, "The password"),
            Token = token.Length > 0 ? token : null,
            ConnectTimeout = call.Global.Duration("dial-timeout") is { Ticks: > 0 } dial ? Clamp(dial, TimeSpan.Zero) : TimeoutMax,
            RequestTimeout = requestTimeout,
            KeepAliveTime = keepAlive > TimeSpan.Zero ? Clamp(keepAlive, KeepAliveTimeMin) : Timeout.InfiniteTimeSpan,
            KeepAliveTimeout = Clamp(call.Global.Duration("keepalive-timeout"), KeepAliveTimeoutMin),
            RequestBytesMax = BytesMaxOf(call, "max-request-bytes"),
            ResponseBytesMax = BytesMaxOf(call, "max-recv-bytes"),
            Proxy = EnvironmentProxy.Find(call),
            Time = call.Clock,
        };
        var hasTlsFlags = tls.Authorities is not null || tls.Certificate is not null || !flags.Switch($"{prefix}insecure-transport");
        return new V3Target(endpoints, options, EndpointList.PrefersTls(endpoints, hasTlsFlags));
    }

    public static TimeSpan Clamp(TimeSpan time, TimeSpan min) => time < min ? min : time > TimeoutMax ? TimeoutMax : time;

    /// <exception cref="CommandException">The endpoint is not a URL.</exception>
    public Uri UrlOf(string endpoint)
    {
        if (endpoint.Split(':', count: 2) is [("unix" or "unixs") and var scheme, var rest])
        {
            // Without slashes, a relative path such as localhost:23790123 need not be a valid host and port.
            var path = rest.StartsWith("//", StringComparison.Ordinal) ? rest[2..] : rest;
            return new Uri($"{(PrefersTls ? "unixs" : scheme)}:{(path.StartsWith('/') ? "//" : "")}{path}");
        }

        try
        {
            return EndpointList.Parse(endpoint, PrefersTls)[0];
        }
        catch (CommandException invalid)
        {
            throw V3Exit.Error(V3Exit.Failure, invalid.Message);
        }
    }

    private static int? BytesMaxOf(Invocation call, string flag) =>
        call.Global.Number(flag) is > 0 and var bytes ? (int)Math.Min(bytes, int.MaxValue) : null;

    private static Uri[] Discover(Invocation call, string domain, bool acceptsHttp)
    {
        try
        {
            return SrvEndpoints.Find(call, SrvEndpoints.Resolver, domain, call.Global.Text("discovery-srv-name"), acceptsHttp);
        }
        catch (CommandException failure)
        {
            throw V3Exit.Error(V3Exit.Failure, failure.Message);
        }
    }
}
