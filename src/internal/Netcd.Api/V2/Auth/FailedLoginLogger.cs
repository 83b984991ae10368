using System.Net;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Server.Admission;

namespace Netcd.Api.V2.Auth;

/// <summary>
/// Logs failed logins, rate-limited to one line per second. Each line includes the number of suppressed failures. Thread-safe.
/// </summary>
public sealed class FailedLoginLogger(TimeProvider time, ILogger logger)
{
    private const int NameCharsMax = 64;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private long _loggedAt;
    private bool _hasLogged;
    private long _suppressed;

    /// <param name="client">The remote address.</param>
    /// <param name="name">The claimed user name; empty if the header was malformed.</param>
    /// <param name="status">The reason for the failure.</param>
    public void LogFailure(EndPoint? client, ReadOnlySpan<byte> name, LoginStatus status)
    {
        long suppressed;
        lock (_gate)
        {
            if (_hasLogged && time.GetElapsedTime(_loggedAt) < Period)
            {
                _suppressed++;
                return;
            }

            (_loggedAt, _hasLogged, suppressed, _suppressed) = (time.GetTimestamp(), true, _suppressed, 0);
        }

        var remote = client?.ToString() ?? "?";
        if (name.IsEmpty)
        {
            ApiLog.MalformedCredentials(logger, remote, suppressed);
        }
        else if (status == LoginStatus.TooMany)
        {
            ApiLog.TooManyLogins(logger, Sanitize(name), remote, suppressed);
        }
        else
        {
            ApiLog.LoginRefused(logger, Sanitize(name), remote, suppressed);
        }
    }

    /// <summary>Truncates an untrusted name and replaces its control characters.</summary>
    private static string Sanitize(ReadOnlySpan<byte> name)
    {
        var text = Encoding.UTF8.GetString(name[..Math.Min(name.Length, NameCharsMax)]);
        return string.Concat(text.Select(character => char.IsControl(character) ? '?' : character));
    }
}
