using Microsoft.Extensions.Logging;
using Netcd.Logging;
using Netcd.Server.Logging;

namespace Netcd.Tests.Logging;

/// <summary>The lines that etcd 3.4.23 writes with --logger=zap, except for the caller field, which names a line of its source.</summary>
public sealed class ZapLineTests
{
    private static readonly DateTimeOffset Time = new DateTimeOffset(2026, 12, 17, 23, 48, 56, TimeSpan.Zero).AddMilliseconds(699);

    private readonly ZapLine _lines = new();

    [Fact]
    public void An_event_that_etcd_has_gets_its_message_and_fields()
    {
        Assert.Equal(
            Line("info", "starting local member", "\"local-member-id\":\"d5f8e9ed2751375e\",\"cluster-id\":\"4b6dd04245ba8304\""),
            Format(3000, EtcdLevel.Info, ("Member", "d5f8e9ed2751375e"), ("Cluster", "4b6dd04245ba8304")));

        Assert.Equal(
            Line(
                "info", "added member",
                "\"cluster-id\":\"4b6dd04245ba8304\",\"local-member-id\":\"d5f8e9ed2751375e\",\"added-peer-id\":\"5b0\","
                    + "\"added-peer-peer-urls\":[\"http://a:1\",\"http://b:1\"]"),
            Format(3010, EtcdLevel.Info, ("Member", "5b0"), ("Cluster", "4b6dd04245ba8304"), ("PeerUrls", "http://a:1 http://b:1")));

        Assert.Equal(
            Line("info", "saved snapshot", "\"snapshot-index\":12"), Format(3021, EtcdLevel.Info, ("Index", 12UL)));
    }

    [Fact]
    public void The_field_name_depends_on_the_end_of_the_stream() => Assert.Equal(
        Line("warn", "lost TCP streaming connection with remote peer",
            "\"stream-reader-type\":\"stream Message\",\"remote-peer-id\":\"5b0\""),
        Format(2021, EtcdLevel.Warning, ("Member", "5b0"), ("Source", "stream Message"), ("End", "reader")));

    [Fact]
    public void Any_other_event_has_its_own_message_and_fields() => Assert.Equal(
        Line("error", "the text", "\"names\":[\"a\",\"b\"],\"is-new\":true,\"count\":3"),
        Format(
            4711, EtcdLevel.Error,
            ("Fields", new LogFields(new("names", new List<string> { "a", "b" }), new("is-new", true), new("count", 3)))));

    [Theory]
    [InlineData("a \"b\"\n<c> ü", "a \\\"b\\\"\\n<c> ü")]
    [InlineData("a\u202eb", "a\\u202eb")]
    public void The_message_is_JSON_escaped(string text, string expected) =>
        Assert.Equal(Line("info", expected, fields: ""), _lines.Format(Entry(0, EtcdLevel.Info, text, [])));

    [Fact]
    public void A_local_time_includes_its_UTC_offset() => Assert.Contains(
        "\"ts\":\"2026-12-18T05:18:56.699+0530\"",
        _lines.Format(Entry(4711, EtcdLevel.Info, "", []) with { Time = Time.ToOffset(TimeSpan.FromHours(5.5)) }),
        StringComparison.Ordinal);

    private static string Line(string level, string message, string fields) =>
        $"{{\"level\":\"{level}\",\"ts\":\"2026-12-17T23:48:56.699Z\",\"caller\":\"etcdserver/log:0\",\"msg\":\"{message}\""
        + (fields.Length > 0 ? "," + fields : "") + "}\n";

    private static LogEntry Entry(int eventId, EtcdLevel level, string text, IReadOnlyList<KeyValuePair<string, object?>> values) =>
        new(Time, level, "etcdserver", new EventId(eventId), text, values);

    private string Format(int eventId, EtcdLevel level, params (string Name, object? Value)[] values) => _lines
        .Format(Entry(eventId, level, "the text", [.. values.Select(value => KeyValuePair.Create(value.Name, value.Value))]))
        .Replace($"log:{eventId}", "log:0", StringComparison.Ordinal);
}
