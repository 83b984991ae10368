using System.Globalization;
using System.Text;

namespace Netcd.Client.V3.Connections;

/// <summary>Parses connection strings. Errors give only the number of the part, because any part may be a piece of a password.</summary>
internal static class V3ConnectionString
{
    private static readonly (string Suffix, double Ms)[] Units = [("ms", 1), ("s", 1000), ("m", 60_000)];

    public static NetcdV3ClientSettings Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var settings = new NetcdV3ClientSettings();
        var rest = text.AsSpan().Trim();
        if (rest.IsEmpty)
        {
            throw new FormatException("The connection string is empty; give at least a client URL, such as http://127.0.0.1:2379.");
        }

        for (var part = 1; !rest.IsEmpty; part++)
        {
            try
            {
                var end = rest.IndexOfAny('=', ';');
                var hasKey = end >= 0 && rest[end] == '=';
                var key = hasKey ? rest[..end].Trim().ToString() : part == 1 ? "Endpoints" : null;
                rest = rest[(hasKey ? end + 1 : 0)..].TrimStart();
                var value = ReadValue(ref rest);
                if (key is not null || value.Length > 0)
                {
                    Apply(settings, key ?? throw new FormatException("it has no '='; quote a value that holds a ';'"), value);
                }
            }
            catch (FormatException problem)
            {
                throw new FormatException($"Part {part} of the connection string is invalid: {problem.Message}.");
            }
        }

        return settings;
    }

    /// <summary>Reads a value and the semicolon after it.</summary>
    private static string ReadValue(ref ReadOnlySpan<char> rest)
    {
        if (rest is not [('"' or '\'') and var quote, ..])
        {
            var end = rest.IndexOf(';');
            var plain = (end < 0 ? rest : rest[..end]).TrimEnd().ToString();
            rest = end < 0 ? [] : rest[(end + 1)..];
            return plain;
        }

        var value = new StringBuilder();
        while (rest.StartsWith([quote]))
        {
            var length = rest[1..].IndexOf(quote);
            value.Append(length >= 0 ? rest[..(length + 1)] : throw new FormatException("its quote is not closed"));
            rest = rest[(length + 2)..];
        }

        rest = rest.TrimStart();
        rest = rest.IsEmpty ? rest : rest[0] == ';' ? rest[1..] : throw new FormatException("text follows its closing quote");
        return value.ToString(1, value.Length - 1);
    }

    private static void Apply(NetcdV3ClientSettings settings, string key, string value)
    {
        switch (key.ToUpperInvariant())
        {
            case "ENDPOINTS" or "ENDPOINT":
                var urls = value.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
                Array.ForEach(urls.Length > 0 ? urls : throw new FormatException("it names no endpoint"), settings.Endpoints.Add);
                break;
            case "AUTOSYNCINTERVAL":
                settings.AutoSyncInterval = ParseTime(value);
                break;
            case "USERNAME" or "USER":
                settings.UserName = value;
                break;
            case "PASSWORD":
                settings.Password = value;
                break;
            case "CAFILE":
                settings.CaFile = value;
                break;
            case "CERTFILE":
                settings.CertFile = value;
                break;
            case "KEYFILE":
                settings.KeyFile = value;
                break;
            case "SERVERNAME":
                settings.ServerName = value;
                break;
            case "INSECURESKIPTLSVERIFY":
                settings.InsecureSkipTlsVerify =
                    bool.TryParse(value, out var skips) ? skips : throw new FormatException("it must be true or false");
                break;
            case "CONNECTTIMEOUT":
                settings.ConnectTimeout = ParseTime(value);
                break;
            case "REQUESTTIMEOUT":
                settings.RequestTimeout = ParseTime(value);
                break;
            case "HEALTHCHECKINTERVAL":
                settings.HealthCheckInterval = ParseTime(value);
                break;
            case "KEEPALIVETIME":
                settings.KeepAliveTime = ParseTime(value);
                break;
            case "KEEPALIVETIMEOUT":
                settings.KeepAliveTimeout = ParseTime(value);
                break;
            default:
                throw new FormatException(
                    "its key is none of Endpoints, User, Password, CaFile, CertFile, KeyFile, ServerName, InsecureSkipTlsVerify, "
                    + "ConnectTimeout, RequestTimeout, HealthCheckInterval, KeepAliveTime, KeepAliveTimeout and AutoSyncInterval");
        }
    }

    private static TimeSpan ParseTime(string value)
    {
        foreach (var (suffix, ms) in Units)
        {
            if (value.EndsWith(suffix, StringComparison.Ordinal)
                && double.TryParse(value[..^suffix.Length], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var count)
                && count is >= 0 and < int.MaxValue)
            {
                return TimeSpan.FromMilliseconds(count * ms);
            }
        }

        return TimeSpan.TryParseExact(value, [@"hh\:mm\:ss", @"hh\:mm\:ss\.FFFFFFF"], CultureInfo.InvariantCulture, out var time)
            ? time
            : throw new FormatException("it must be a time such as 500ms, 5s, 1m or 00:00:05");
    }
}
