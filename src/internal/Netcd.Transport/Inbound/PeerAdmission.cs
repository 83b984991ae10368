using System.Globalization;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Transport.Inbound;

/// <summary>Admits only requests from members of the same cluster with a compatible version. Thread-safe.</summary>
internal sealed class PeerAdmission(TransportOptions local, LogThrottle throttle, ILogger logger)
{
    /// <summary>The version assumed for a peer that sends no version header: etcd's first 2.x release.</summary>
    private static readonly Version DefaultVersion = new(2, 0);

    private readonly byte[] _clusterId = Encoding.ASCII.GetBytes(local.ClusterId.ToString());

    /// <summary>Validates a POST and starts its response. Returns false if it was rejected and the error has been written.</summary>
    public bool TryAdmitPost(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Post)
        {
            TextPage.MethodNotAllowed(exchange, "POST"u8);
            return false;
        }

        return TryAdmit(exchange);
    }

    /// <summary>
    /// Validates a stream request and starts its response. Returns false if it was rejected and the error has been written.
    /// </summary>
    public bool TryAdmitStream(HttpExchange exchange)
    {
        if (exchange.Method != RequestMethod.Get)
        {
            TextPage.MethodNotAllowed(exchange, "GET"u8);
            return false;
        }

        // Without this header the dialer assumes version 2.0.
        exchange.AddHeader("X-Server-Version"u8, Encoding.ASCII.GetBytes(local.ServerVersion.ToString()));
        return TryAdmit(exchange);
    }

    /// <summary>Logs why a request was rejected. Rate-limited, because the sender retries.</summary>
    public void LogRejection(HttpExchange exchange, string reason)
    {
        var from = Encoding.ASCII.GetString(exchange.Header("X-Server-From"u8));
        var path = Encoding.ASCII.GetString(exchange.Path);
        var kind = reason.Split(' ')[0] + from[..Math.Min(from.Length, 16)];
        if (throttle.ShouldLog(kind, linesMax: 1, out var suppressed))
        {
            TransportLog.RequestRefused(logger, Sanitize(from), Sanitize(path), reason, new SuppressedLines(suppressed));
        }
    }

    /// <summary>Truncates untrusted text and replaces its control characters, so that it is safe to log.</summary>
    public static string Sanitize(string text)
    {
        const int CharactersMax = 64;
        var sanitized = new string([.. text.Take(CharactersMax).Select(c => char.IsControl(c) ? '?' : c)]);
        return sanitized.Length == 0 ? "(none)" : sanitized;
    }

    private bool TryAdmit(HttpExchange exchange)
    {
        exchange.AddHeader("X-Etcd-Cluster-Id"u8, _clusterId);
        if (!TryReadVersion(exchange, "X-Server-Version"u8, out var server) ||
            !TryReadVersion(exchange, "X-Min-Cluster-Version"u8, out var minimum))
        {
            exchange.Abort(); // etcd does not expect this and panics, which also aborts the connection.
            return false;
        }

        if (server < MajorMinor(local.Version.MinCluster))
        {
            Reject(exchange, "incompatible version"u8, $"remote version is too low: {server}, the local version is "
                + $"{local.ServerVersion}; use the same dialect on all members");
            return false;
        }

        if (minimum > MajorMinor(local.ServerVersion))
        {
            Reject(exchange, "incompatible version"u8, $"local version is too low: the peer requires {minimum}, the local version is "
                + $"{local.ServerVersion}; use the same dialect on all members");
            return false;
        }

        if (!exchange.Header("X-Etcd-Cluster-Id"u8).SequenceEqual(_clusterId))
        {
            var got = Encoding.ASCII.GetString(exchange.Header("X-Etcd-Cluster-Id"u8));
            Reject(exchange, "cluster ID mismatch"u8, $"cluster ID mismatch (got {Sanitize(got)} want {local.ClusterId}); "
                + "it belongs to another cluster, but has this member's peer URL; was it started with another "
                + "--initial-cluster or --initial-cluster-token?");
            return false;
        }

        return true;
    }

    private void Reject(HttpExchange exchange, ReadOnlySpan<byte> text, string reason)
    {
        TextPage.Write(exchange, statusCode: 412, text);
        LogRejection(exchange, reason);
    }

    /// <summary>Parses a version header, keeping only the major and minor version.</summary>
    private static bool TryReadVersion(HttpExchange exchange, ReadOnlySpan<byte> header, out Version version)
    {
        version = DefaultVersion;
        var text = Encoding.ASCII.GetString(exchange.Header(header));
        if (text.Length == 0)
        {
            return true;
        }

        var parts = text.Split('-', '+')[0].Split('.');
        if (parts.Length != 3
            || !int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var major)
            || !int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out var minor)
            || !int.TryParse(parts[2], NumberStyles.None, CultureInfo.InvariantCulture, out _))
        {
            return false;
        }

        version = new Version(major, minor);
        return true;
    }

    private static Version MajorMinor(Version version) => new(version.Major, version.Minor);
}
