using System.Globalization;
using Netcd.Configuration;
using Netcd.Flags;
using Netcd.SharedSource;
using OpenTelemetry.Exporter;

namespace Netcd.Telemetry;

/// <summary>Builds the OTLP exporter options from the flag, or else from the standard OTEL_* variables.</summary>
internal static class CollectorOptions
{
    private const string Prefix = "OTEL_EXPORTER_OTLP_";

    /// <param name="signal">"metrics" or "traces", each of which has its own variables.</param>
    /// <param name="given">The gRPC address from the flag; null for none.</param>
    /// <exception cref="ArgumentException">A variable is invalid.</exception>
    public static OtlpExporterOptions For(string signal, Uri? given)
    {
        var prefix = $"{Prefix}{signal.ToUpperInvariant()}_";
        var options = new OtlpExporterOptions(); // Reads the variables that all signals share.
        options.Headers = Variable($"{prefix}HEADERS") ?? options.Headers;

        // As with the shared variables, an invalid timeout or compression is ignored.
        if (int.TryParse(Variable($"{prefix}TIMEOUT"), CultureInfo.InvariantCulture, out var timeoutMs) && timeoutMs > 0)
        {
            options.TimeoutMilliseconds = timeoutMs;
        }

        options.Compression = Variable($"{prefix}COMPRESSION")?.Trim().ToUpperInvariant() switch
        {
            "GZIP" => OtlpExportCompression.GZip,
            "NONE" => OtlpExportCompression.None,
            _ => options.Compression,
        };
        options.HttpClientFactory = () => CollectorClient.Create(
            TimeSpan.FromMilliseconds(options.TimeoutMilliseconds), name => Variable(prefix + name) ?? Variable(Prefix + name),
            HostAddresses.FindAsync);
        if (given is not null)
        {
            (options.Endpoint, options.Protocol) = (given, OtlpExportProtocol.Grpc);
            return options;
        }

        var name = Variable($"{prefix}PROTOCOL") is null ? $"{Prefix}PROTOCOL" : $"{prefix}PROTOCOL";
        options.Protocol = Variable(name) switch
        {
            null => options.Protocol,
            "grpc" => OtlpExportProtocol.Grpc,
            "http/protobuf" => OtlpExportProtocol.HttpProtobuf,
            var other => throw InvalidVariable(name, other),
        };
        if (ReadEndpoint($"{prefix}ENDPOINT") is { } own)
        {
            options.Endpoint = own;
        }
        else if (ReadEndpoint($"{Prefix}ENDPOINT") is { } shared)
        {
            // The library ignores an endpoint without a scheme and would send everything to the default.
            options.Endpoint = options.Protocol == OtlpExportProtocol.Grpc
                ? shared
                : new Uri($"{shared.AbsoluteUri.TrimEnd('/')}/v1/{signal}");
        }

        return options;
    }

    private static Uri? ReadEndpoint(string name) => Variable(name) is not { } text ? null
        : TelemetryFlags.ParseAddress(text, out var address, out var problem) ? address
        : throw new ArgumentException($"{name}={StrayText.Sanitize(text)} is {problem}");

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    private static ArgumentException InvalidVariable(string name, string value) =>
        new($"{name}={StrayText.Sanitize(value)} cannot be used");
}
