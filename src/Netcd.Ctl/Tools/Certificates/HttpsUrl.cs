using System.Globalization;
using System.Text;
using Netcd.Ctl.Output;
using Netcd.GoText;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>A member's peer or client URL.</summary>
/// <param name="Host">The host as a certificate has it.</param>
/// <param name="Port">1 to 65535.</param>
/// <param name="HostText">The host as it was typed, because a cluster compares peer URLs as text.</param>
internal sealed record HttpsUrl(HostName Host, int Port, string HostText)
{
    /// <summary>etcd listens on no name but localhost.</summary>
    public bool ListensEverywhere => Host is { Address: null, IsLoopback: false };

    public string ListenUrl => $"https://{(ListensEverywhere ? "0.0.0.0" : Host.InUrl)}:{Port}";

    /// <summary>Parses an http or https URL.</summary>
    public static HttpsUrl Parse(string flag, string text)
    {
        if (text.Split("://", count: 2) is not [var scheme, var authority] || scheme.ToLowerInvariant() is not ("http" or "https"))
        {
            throw CommandException.Usage($"--{flag}: {text} is not a URL such as https://10.0.0.1:2380");
        }

        if (authority.Contains("://", StringComparison.Ordinal))
        {
            throw CommandException.Usage($"--{flag}: {text} has several URLs; separate them with commas");
        }

        if (authority.StartsWith('[') && authority.Contains('%'))
        {
            throw CommandException.Usage(
                $"--{flag}: {text} has a zone, which differs between machines and fits no certificate; give a name or a routable address");
        }

        if (GoUrl.ValidateMemberUrl(text) is { Length: > 0 } problem)
        {
            var isBareIPv6 = !authority.StartsWith('[') && authority.Count(':') > 1;
            throw CommandException.Usage($"--{flag}: {problem}{(isBareIPv6 ? "; write an IPv6 address as https://[fd00::1]:2380" : "")}");
        }

        var colon = authority.LastIndexOf(':');
        if (!ushort.TryParse(authority[(colon + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out var port) || port == 0)
        {
            throw CommandException.Usage($"--{flag}: {text} needs a port from 1 to 65535");
        }

        var host = HostName.Parse(flag, text);
        return host.Text.StartsWith('*')
            ? throw CommandException.Usage($"--{flag}: {text} has a wildcard; give it with --hosts")
            : new HttpsUrl(host, port, Ascii.IsValid(authority) ? authority[..colon] : host.InUrl);
    }

    public override string ToString() => $"https://{HostText}:{Port}";
}
