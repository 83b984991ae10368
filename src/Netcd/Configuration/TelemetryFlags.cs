using System.Diagnostics.CodeAnalysis;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>
/// The flags for exporting to an OpenTelemetry collector. The tracing flags are etcd's; before etcd 3.6 their names started with
/// "experimental-".
/// </summary>
internal static class TelemetryFlags
{
    private const int RateMax = 1_000_000;

    public static readonly Flag<bool> SendMetrics = new(
        "enable-metrics-export", "false", FlagReaders.Boolean, "Export metrics to an OpenTelemetry collector.");

    public static readonly Flag<bool> SendTraces = EtcdFlag<bool>(
        "enable-distributed-tracing", "false", FlagReaders.Boolean, "Export request traces to an OpenTelemetry collector.");

    public static readonly Flag<Uri> Collector = EtcdFlag<Uri>(
        "distributed-tracing-address", "localhost:4317", ParseAddress,
        "OTLP/gRPC address of the collector. If unset, the OTEL_EXPORTER_OTLP_* variables apply.");

    public static readonly Flag<string> ServiceName = EtcdFlag<string>(
        "distributed-tracing-service-name", "etcd", FlagReaders.Text, "OpenTelemetry service name; the same for all members.");

    public static readonly Flag<string> InstanceId = EtcdFlag<string>(
        "distributed-tracing-instance-id", "", FlagReaders.Text, "OpenTelemetry instance ID. Default: --name.");

    public static readonly Flag<int> SamplingRate = EtcdFlag<int>(
        "distributed-tracing-sampling-rate", "0", ParseRate,
        "Requests sampled per million, in addition to those that the client has sampled.");

    public static IReadOnlyList<Flag> All { get; } = [SendMetrics, SendTraces, Collector, ServiceName, InstanceId, SamplingRate];

    /// <summary>Parses a collector address, with or without a scheme.</summary>
    public static bool ParseAddress(string text, [NotNullWhen(true)] out Uri? value, [NotNullWhen(false)] out string? problem)
    {
        var isUrl = text.Contains("://", StringComparison.Ordinal);
        var isValid = Uri.TryCreate(isUrl ? text : $"http://{text}", UriKind.Absolute, out value) && value.Scheme is "http" or "https";
        problem = isValid ? null : "no address (give host:port, or a URL with https for TLS)";
        return isValid;
    }

    private static Flag<T> EtcdFlag<T>(string name, string defaultText, FlagReader<T> reader, string help)
        where T : notnull =>
        new(name, defaultText, reader, help) { DeprecatedAlias = new Flag<T>($"experimental-{name}", defaultText, reader, help: "") };

    private static bool ParseRate(string text, out int value, [NotNullWhen(false)] out string? problem)
    {
        if (FlagReaders.Count(text, out value, out problem) && value > RateMax)
        {
            problem = "tracing sampling rate must be less than 1000000 (give how many of a million requests)";
        }

        return problem is null;
    }
}
