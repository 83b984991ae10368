using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>A DNS name or an IP address, in the one form that certificates have: ASCII, lower case, and without a trailing dot.</summary>
internal sealed record HostName(string Text)
{
    private const int LabelLengthMax = 63;
    private const int NameLengthMax = 253;

    /// <summary>The names by which a member is reached on its own machine, or through a tunnel.</summary>
    public static IReadOnlyList<HostName> Loopback { get; } = [new("localhost"), new("127.0.0.1"), new("::1")];

    /// <summary>Null for a DNS name.</summary>
    public IPAddress? Address => IPAddress.TryParse(Text, out var address) ? address : null;

    public bool IsLoopback => Address is { } address ? IPAddress.IsLoopback(address) : Text == "localhost";

    public string InUrl => Text.Contains(':') ? $"[{Text}]" : Text;

    /// <summary>Parses a host, or takes it from <c>host:port</c> or a URL. Drops an IPv6 zone, which no certificate has.</summary>
    public static HostName Parse(string flag, string text)
    {
        var host = text.Contains("://", StringComparison.Ordinal) ? text.Split("://", count: 2)[1].TrimEnd('/') : text;
        if (host.StartsWith('[') && host.Contains(']'))
        {
            host = host[1..host.IndexOf(']')];
        }
        else if (host.Split(':') is [var name, var port] && port.All(char.IsAsciiDigit))
        {
            host = name;
        }

        host = host.EndsWith('.') ? host[..^1] : host;
        var isAddress = host.Contains(':') || host.Split('.')[^1].All(char.IsAsciiDigit) || IPAddress.TryParse(host, out _);
        var parsed = isAddress ? ParseAddress(host) : ParseName(host);
        return parsed switch
        {
            null => throw CommandException.Usage($"--{flag}: {text} has no valid host name or IP address"),
            "0.0.0.0" or "::" => throw CommandException.Usage(
                $"--{flag}: nobody can connect to {text}; give the machine's name or address"),
            _ => new HostName(parsed),
        };
    }

    /// <summary>.NET also reads <c>10.1</c> and <c>010.0.0.1</c>, as addresses that nobody means.</summary>
    private static string? ParseAddress(string host) =>
        !IPAddress.TryParse(host.Contains(':') ? host.Split('%')[0] : host, out var address) ? null
        : address.AddressFamily == AddressFamily.InterNetwork ? (address.ToString() == host ? host : null)
        : (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();

    private static string? ParseName(string host)
    {
        try
        {
            var name = new IdnMapping().GetAscii(host.ToLowerInvariant());
            var labels = name.Split('.').Skip(name.StartsWith("*.", StringComparison.Ordinal) ? 1 : 0);
            return name.Length <= NameLengthMax && labels.All(IsLabel) ? name : null;
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private static bool IsLabel(string label) =>
        label.Length is > 0 and <= LabelLengthMax && label.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');
}
