using System.Diagnostics.Metrics;

namespace Netcd.Tls;

/// <summary>The metric that reports when the certificates in use expire.</summary>
internal static class CertificateMetrics
{
    /// <summary>Adds one series per file. A scrape notices a renewal, as a handshake does.</summary>
    public static void Add(Meter meter, params TlsFileReloader[] sources) =>
        Add(meter, () => sources.Where(static source => source.Settings.HasFiles).SelectMany(static source => source.Current.Expiries));

    /// <summary>Adds one series per file, with its earliest expiry.</summary>
    public static void Add(Meter meter, Func<IEnumerable<(string File, DateTimeOffset Expiry)>> read) => meter.CreateObservableGauge(
        "netcd_certificate_expiry_timestamp_seconds",
        () => read()
            .GroupBy(static one => one.File, static one => one.Expiry)
            .Select(static file => new Measurement<long>(
                file.Min().ToUnixTimeSeconds(), new KeyValuePair<string, object?>("file", file.Key))),
        unit: "s", "When the certificate that was loaded from a file expires, in seconds since the Unix epoch.");
}
