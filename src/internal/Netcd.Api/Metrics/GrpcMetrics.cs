using System.Diagnostics.Metrics;
using Netcd.Server.Counters;

namespace Netcd.Api.Metrics;

/// <summary>The metric families of etcd's gRPC server.</summary>
internal static class GrpcMetrics
{
    /// <summary>
    /// The methods that dashboards aggregate. Their series exist from the start, even without the v3 API, so that panels show 0 instead
    /// of "no data".
    /// </summary>
    private static readonly (string Path, string Type)[] PreregisteredMethods =
    [
        ("/etcdserverpb.Lease/LeaseKeepAlive", "bidi_stream"),
        ("/etcdserverpb.KV/Range", "unary"),
        ("/etcdserverpb.Watch/Watch", "bidi_stream"),
    ];

    public static void Add(Meter meter, V3CallCounters calls)
    {
        foreach (var (path, type) in PreregisteredMethods)
        {
            calls.ForMethod(path, type);
        }

        meter.CreateObservableCounter(
            "etcd_network_client_grpc_received_bytes_total", () => calls.ReceivedBytes,
            unit: "By", "The total number of bytes received from grpc clients.");
        meter.CreateObservableCounter(
            "etcd_network_client_grpc_sent_bytes_total", () => calls.SentBytes,
            unit: "By", "The total number of bytes sent to grpc clients.");
        meter.CreateObservableCounter(
            "grpc_server_handled_total",
            () => calls.Methods.SelectMany(static method => method.Handled.Select(
                ended => new Measurement<long>(ended.Count, [new("grpc_code", ended.Code), .. TagsOf(method)]))),
            unit: null, "Total number of RPCs completed on the server, regardless of success or failure.");
        AddCounter("grpc_server_msg_received_total", static method => method.Received,
            "Total number of RPC stream messages received on the server.");
        AddCounter("grpc_server_msg_sent_total", static method => method.Sent, "Total number of gRPC stream messages sent by the server.");
        AddCounter("grpc_server_started_total", static method => method.Started, "Total number of RPCs started on the server.");

        var durations = meter.CreateHistogram(
            "grpc_server_handling_seconds",
            unit: "s",
            "Histogram of response latency (seconds) of gRPC that had been application-level handled by the server.",
            tags: null,
            new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10] });
        calls.ObserveDuration = (method, duration) => durations.Record(
            duration.TotalSeconds, new("grpc_method", method.Method), new("grpc_service", method.Service), new("grpc_type", method.Type));

        void AddCounter(string name, Func<GrpcMethodCounters, long> read, string help) => meter.CreateObservableCounter(
            name, () => calls.Methods.Select(method => new Measurement<long>(read(method), TagsOf(method))), unit: null, help);
    }

    private static KeyValuePair<string, object?>[] TagsOf(GrpcMethodCounters method) =>
        [new("grpc_method", method.Method), new("grpc_service", method.Service), new("grpc_type", method.Type)];
}
