extern alias V3Client;

using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Flags;
using Netcd.SharedSource.X509;
using Netcd.Tls;
using V3Client::Netcd.Client.V3;

namespace Netcd.Agent;

/// <summary>Turns etcdctl's flags into connections.</summary>
internal static class AgentEndpoints
{
    /// <summary>Returns a function for each endpoint.</summary>
    /// <exception cref="IOException">A flag, or a file that it names, is invalid.</exception>
    public static Func<IEtcdConnection>[] Read(FlagValues flags, NetcdV3ClientOptions options)
    {
        var (user, _) = ReadLogin(flags);
        return
        [
            .. options.Endpoints.Select<Uri, Func<IEtcdConnection>>(url => () => new EtcdConnection(
                options with { Endpoints = [url], UserName = user, Password = ReadLogin(flags).Password }, flags.Get(AgentFlags.Token))),
        ];
    }

    /// <summary>Returns the options that all endpoints share, without the login.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static NetcdV3ClientOptions ReadOptions(FlagValues flags)
    {
        var settings = new NetcdV3ClientSettings
        {
            CaFile = flags.Get(AgentFlags.CaCert),
            CertFile = flags.Get(AgentFlags.Cert),
            KeyFile = flags.Get(AgentFlags.Key),
            InsecureSkipTlsVerify = flags.Get(AgentFlags.SkipsVerification),
        };
        var endpoints = flags.Get(AgentFlags.Endpoints);
        foreach (var text in endpoints.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var needsScheme = !flags.Get(AgentFlags.InsecureTransport) && !text.Contains(":/", StringComparison.Ordinal);
            settings.Endpoints.Add(needsScheme ? $"https://{text}" : text);
        }

        try
        {
            return settings.Endpoints.Count == 0
                ? throw new FormatException($"{flags.NameOf(AgentFlags.Endpoints)} is empty.")
                : RequireUsableKey(settings.ToOptions()) with
                {
                    ConnectTimeout = Limit(flags.Get(AgentFlags.DialTimeout)),
                    RequestTimeout = Limit(flags.Get(AgentFlags.CommandTimeout)),
                };
        }
        catch (Exception invalid) when (invalid is FormatException or IOException)
        {
            // The client names its own settings.
            var message = new StringBuilder(invalid.Message)
                .Replace(nameof(settings.CaFile), flags.NameOf(AgentFlags.CaCert))
                .Replace(nameof(settings.CertFile), flags.NameOf(AgentFlags.Cert))
                .Replace(nameof(settings.KeyFile), flags.NameOf(AgentFlags.Key))
                .Replace("Endpoint ", $"{flags.NameOf(AgentFlags.Endpoints)}: endpoint ");
            throw new IOException(message.ToString(), invalid);
        }

        static TimeSpan Limit(TimeSpan timeout) => timeout < TimeSpan.FromHours(1) ? timeout : TimeSpan.FromHours(1);
    }

    /// <summary>OpenSSL would fail each handshake, and not say why.</summary>
    private static NetcdV3ClientOptions RequireUsableKey(NetcdV3ClientOptions options)
    {
        using var rsa = options.Certificate?.GetRSAPublicKey();
        return OperatingSystem.IsLinux() && rsa is { KeySize: < SentChain.RsaBitsMin }
            ? throw new FormatException(
                $"{nameof(NetcdV3ClientSettings.CertFile)} has an RSA key of {rsa.KeySize} bits, which the agent cannot use "
                + $"(give it a certificate with an ECDSA key, or with {SentChain.RsaBitsMin} bits).")
            : options;
    }

    /// <summary>As in etcdctl, a colon separates the password only if no other flag gives one.</summary>
    private static (string? User, string? Password) ReadLogin(FlagValues flags)
    {
        var user = flags.Get(AgentFlags.User);
        if (flags.Get(AgentFlags.Password) is { Length: > 0 } password)
        {
            return (user, password);
        }

        if (flags.Get(AgentFlags.PasswordFile) is { Length: > 0 } file)
        {
            return (user, TlsFile.ReadText(flags.NameOf(AgentFlags.PasswordFile), file).Split('\r', '\n')[0]);
        }

        return user.Split(':', count: 2) is [var name, var secret] ? (name, secret) : (null, null);
    }
}
