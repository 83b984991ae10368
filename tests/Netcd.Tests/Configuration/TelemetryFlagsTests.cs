using Netcd.Configuration;

namespace Netcd.Tests.Configuration;

/// <summary>Tests the flags of etcd and netcd that control the export to an OpenTelemetry collector.</summary>
public sealed class TelemetryFlagsTests
{
    [Fact]
    public void Nothing_is_sent_by_default() => Assert.Equal(
        new TelemetrySettings(
            SendsMetrics: false, SendsTraces: false, SamplingRatio: 0, Collector: null, ServiceName: null, InstanceId: null),
        Settings([]).Telemetry);

    [Theory]
    [InlineData("")] // Since etcd 3.6.
    [InlineData("experimental-")] // In etcd 3.5.
    public void The_etcd_flags_work_with_and_without_the_experimental_prefix(string prefix)
    {
        var telemetry = Settings([
            $"--{prefix}enable-distributed-tracing", $"--{prefix}distributed-tracing-address=10.0.0.9:4317",
            $"--{prefix}distributed-tracing-service-name=keys", $"--{prefix}distributed-tracing-instance-id=a",
            $"--{prefix}distributed-tracing-sampling-rate=250000"]).Telemetry;

        Assert.Equal(
            new TelemetrySettings(
                SendsMetrics: false, SendsTraces: true, SamplingRatio: 0.25, new Uri("http://10.0.0.9:4317"), "keys", "a"),
            telemetry);
    }

    [Fact]
    public void The_settings_are_shown_under_the_newer_names()
    {
        var shown = Assert.IsType<CommandLine.ShowSettings>(CommandLine.Read(
            ["config"], new Dictionary<string, string> { ["ETCD_EXPERIMENTAL_ENABLE_DISTRIBUTED_TRACING"] = "true" }, _ => false));

        Assert.Contains("\nenable-distributed-tracing: true ", shown.Text);
        Assert.Contains("# variable ETCD_EXPERIMENTAL_ENABLE_DISTRIBUTED_TRACING\n", shown.Text);
        Assert.DoesNotContain("\nexperimental-enable-distributed", shown.Text);
    }

    [Fact]
    public void An_explicit_default_address_leaves_the_collector_to_the_environment() =>
        Assert.Null(Settings(["--distributed-tracing-address=localhost:4317"]).Telemetry.Collector);

    [Theory]
    [InlineData(
        "--distributed-tracing-sampling-rate=1000001",
        "invalid value \"1000001\" for flag -distributed-tracing-sampling-rate: tracing sampling rate must be less than 1000000 "
            + "(give how many of a million requests)")]
    [InlineData(
        "--distributed-tracing-address=ftp://a",
        "invalid value \"ftp://a\" for flag -distributed-tracing-address: no address (give host:port, or a URL with https for TLS)")]
    public void An_invalid_value_is_rejected(string flag, string problem) => Assert.Equal(
        [problem], Assert.IsType<CommandLine.Invalid>(CommandLine.Read([flag], new Dictionary<string, string>(), _ => false)).Syntax);

    private static NetcdSettings Settings(string[] arguments) => Assert.IsType<CommandLine.RunServer>(
        CommandLine.Read(arguments, new Dictionary<string, string>(), _ => false)).Settings;
}
