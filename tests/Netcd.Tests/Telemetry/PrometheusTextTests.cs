using System.Globalization;
using Netcd.SharedSource;

namespace Netcd.Tests.Telemetry;

public sealed class PrometheusTextTests
{
    /// <summary>Lines from <c>/metrics</c> of etcd 3.4.23.</summary>
    private const string Etcd34 = """
        etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 31
        etcd_disk_wal_fsync_duration_seconds_sum 0.044493925
        etcd_network_active_peers{Local="8773d1f2da7fa92c",Remote="591eb2c7f625dc4"} 1
        etcd_network_active_peers{Local="8773d1f2da7fa92c",Remote="f6cc70725a520a0c"} 1
        etcd_network_peer_received_bytes_total{From="0"} 1500
        etcd_network_peer_received_bytes_total{From="591eb2c7f625dc4"} 18054
        etcd_network_peer_received_bytes_total{From="f6cc70725a520a0c"} 12632
        etcd_server_id{server_id="8773d1f2da7fa92c"} 1
        # HELP etcd_server_is_leader Whether or not this member is a leader. 1 if is, 0 otherwise.
        # TYPE etcd_server_is_leader gauge
        etcd_server_is_leader 1
        process_resident_memory_bytes 3.098624e+07
        """;

    /// <summary>Lines from <c>/metrics</c> of etcd 3.5.30.</summary>
    private const string Etcd35 = """
        etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 10
        etcd_disk_wal_fsync_duration_seconds_sum 0.031378603
        etcd_network_active_peers{Local="8773d1f2da7fa92c",Remote="591eb2c7f625dc4"} 1
        etcd_server_id{server_id="8773d1f2da7fa92c"} 1
        # HELP etcd_server_is_leader Whether or not this member is a leader. 1 if is, 0 otherwise.
        # TYPE etcd_server_is_leader gauge
        etcd_server_is_leader 0
        etcd_server_version{server_version="3.5.30"} 1
        grpc_server_handled_total{grpc_code="OK",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 2
        process_resident_memory_bytes 3.805184e+07
        """;

    /// <summary>Lines from <c>/metrics</c> of a netcd learner.</summary>
    private const string Learner = """
        etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} 3
        etcd_disk_wal_fsync_duration_seconds_sum 0.0234587
        etcd_network_active_peers{Local="f6cc70725a520a0c",Remote="591eb2c7f625dc4"} 1
        etcd_network_active_peers{Local="f6cc70725a520a0c",Remote="8773d1f2da7fa92c"} 1
        etcd_server_id{server_id="f6cc70725a520a0c"} 1
        # HELP etcd_server_is_leader Whether or not this member is a leader. 1 if is, 0 otherwise.
        # TYPE etcd_server_is_leader gauge
        etcd_server_is_leader 0
        netcd_certificate_expiry_timestamp_seconds{file="c\\1.pem"} 1.799357308e+09
        netcd_guard_active{action="delay",guard="busy_pool"} 0
        netcd_hash_result_timestamp_seconds{To="591eb2c7f625dc4",result="same",revision="3"} 1.79909812e+09
        netcd_hash_result_timestamp_seconds{To="8773d1f2da7fa92c",result="same",revision="3"} 1.79909812e+09
        netcd_prefix_keys{prefix="/a\\c/"} 1
        netcd_prefix_keys{prefix="/x,y}/"} 1
        process_resident_memory_bytes 1.06655744e+08
        """;

    private static readonly Dictionary<string, PrometheusText> Outputs = new()
    {
        [nameof(Etcd34)] = new(Etcd34),
        [nameof(Etcd35)] = new(Etcd35),
        [nameof(Learner)] = new(Learner),
    };

    [Theory]
    [InlineData(nameof(Etcd34), "etcd_server_is_leader", 1d)]
    [InlineData(nameof(Etcd34), "process_resident_memory_bytes", 30_986_240d)]
    [InlineData(nameof(Etcd34), "etcd_disk_wal_fsync_duration_seconds_sum", 0.044493925)]
    [InlineData(nameof(Etcd34), "etcd_disk_wal_fsync_duration_seconds", null)] // Only the start of other names.
    [InlineData(nameof(Etcd35), "etcd_server_is_leader", 0d)]
    [InlineData(nameof(Etcd35), "process_resident_memory_bytes", 38_051_840d)]
    [InlineData(nameof(Etcd35), "netcd_disk_damaged", null)]
    [InlineData(nameof(Learner), "etcd_server_is_leader", 0d)]
    [InlineData(nameof(Learner), "process_resident_memory_bytes", 106_655_744d)]
    public void A_value_is_found_by_its_whole_name(string server, string name, double? expected) =>
        Assert.Equal(expected, Outputs[server].Value(name));

    [Theory]
    [InlineData(nameof(Etcd34), "etcd_server_id", "server_id", "8773d1f2da7fa92c=1")]
    [InlineData(nameof(Etcd34), "etcd_network_active_peers", "Remote", "591eb2c7f625dc4=1 f6cc70725a520a0c=1")]
    [InlineData(nameof(Etcd34), "etcd_network_peer_received_bytes_total", "From", "0=1500 591eb2c7f625dc4=18054 f6cc70725a520a0c=12632")]
    [InlineData(nameof(Etcd35), "etcd_network_active_peers", "Local", "8773d1f2da7fa92c=1")]
    [InlineData(nameof(Etcd35), "etcd_server_version", "server_version", "3.5.30=1")]
    [InlineData(nameof(Etcd35), "etcd_disk_wal_fsync_duration_seconds_bucket", "le", "+Inf=10")]
    [InlineData(nameof(Etcd35), "grpc_server_handled_total", "grpc_service", "etcdserverpb.KV=2")]
    [InlineData(nameof(Etcd35), "grpc_server_handled_total", "missing", "=2")]
    [InlineData(nameof(Learner), "etcd_network_active_peers", "Remote", "591eb2c7f625dc4=1 8773d1f2da7fa92c=1")]
    [InlineData(nameof(Learner), "netcd_guard_active", "guard", "busy_pool=0")]
    [InlineData(nameof(Learner), "netcd_hash_result_timestamp_seconds", "revision", "3=1799098120 3=1799098120")]
    [InlineData(nameof(Learner), "netcd_certificate_expiry_timestamp_seconds", "file", @"c\\1.pem=1799357308")]
    [InlineData(nameof(Learner), "netcd_prefix_keys", "prefix", @"/a\\c/=1 /x,y}/=1")]
    public void A_label_is_found_by_its_name(string server, string name, string label, string expected) =>
        Assert.Equal(expected, Describe(Outputs[server].Samples(name), label));

    [Theory]
    [InlineData("""m{b="2",a="1"} 3""", "1=3")]
    [InlineData("""m{a="1",} 3""", "1=3")]
    [InlineData("""m{b="\",a=\"x",a="1"} 3""", "1=3")]
    [InlineData("""m{a="\\"} 3""", @"\\=3")]
    [InlineData("m{} 3", "=3")]
    [InlineData("m 3\r\n", "=3")]
    [InlineData("", "")]
    [InlineData("m", "")]
    [InlineData("m3", "")]
    [InlineData("m three", "")]
    [InlineData("m{", "")]
    [InlineData("m{a=1} 3", "")]
    [InlineData("m{a=\"1\\", "")]
    [InlineData("m{a=\"1\"", "")]
    [InlineData("m{a=\"1\"}\nm 3", "=3")]
    public void An_unusual_line_is_read_and_a_broken_one_is_skipped(string text, string expected) =>
        Assert.Equal(expected, Describe(new PrometheusText(text).Samples("m"), "a"));

    private static string Describe(IEnumerable<PrometheusText.Sample> samples, string label) =>
        string.Join(' ', samples.Select(sample => string.Create(CultureInfo.InvariantCulture, $"{sample[label]}={sample.Value}")));
}
