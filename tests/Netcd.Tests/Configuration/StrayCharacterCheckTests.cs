using Netcd.Configuration;

namespace Netcd.Tests.Configuration;

/// <summary>Tests values from an environment file that was saved on Windows, or whose quotes are not stripped.</summary>
public sealed class StrayCharacterCheckTests
{
    private const string CarriageReturn =
        "the value ends with a carriage return (save the file that sets it with Unix line endings)";

    private const string Quotes = "the value has quotes around it (remove them: what sets it takes them for a part of the value)";

    public static TheoryData<string, string, string> StrayValues => new()
    {
        { "ETCD_DATA_DIR", "data\r", $"ETCD_DATA_DIR: {CarriageReturn}" },
        { "ETCD_WAL_DIR", "\"wal\"", $"ETCD_WAL_DIR: {Quotes}" },
        { "ETCD_AUDIT_LOG", "audit.log ", "ETCD_AUDIT_LOG: the value has a blank at its end (remove it)" },
        { "ETCD_INITIAL_CLUSTER_TOKEN", "tok\r", $"ETCD_INITIAL_CLUSTER_TOKEN: {CarriageReturn}" },
        {
            "ETCD_INITIAL_CLUSTER_TOKEN", "t\u001Bok",
            "ETCD_INITIAL_CLUSTER_TOKEN: the value has a control character in it, U+001B (remove it)"
        },
        {
            "ETCD_CERT_FILE", "missing.pem\r",
            $"ETCD_CERT_FILE: open missing.pem\\r: no such file or directory ({CarriageReturn})"
        },
        {
            "ETCD_CIPHER_SUITES", "'TLS_RSA'",
            "ETCD_CIPHER_SUITES: unexpected TLS cipher suite \"'TLS_RSA'\" (the value has quotes around it)"
        },
        {
            "ETCD_LISTEN_PEER_URLS", "\"http://127.0.0.1:1\"",
            $"invalid value \"\"http://127.0.0.1:1\"\" for ETCD_LISTEN_PEER_URLS: {Quotes}"
        },
        { "ETCD_MAX_WALS", "5\r", $"invalid value \"5\\r\" for ETCD_MAX_WALS: {CarriageReturn}" },
    };

    [Theory, MemberData(nameof(StrayValues))]
    public void A_new_member_rejects_stray_characters_in_a_variable(string variable, string text, string problem)
    {
        var variables = new Dictionary<string, string> { [variable] = text };
        if (variable == "ETCD_CERT_FILE")
        {
            variables.Add("ETCD_KEY_FILE", "missing.pem");
        }

        Assert.Equal([problem], Assert.IsType<CommandLine.Invalid>(Read([], variables, exists: false)).Problems);
    }

    [Fact]
    public void A_new_member_rejects_stray_characters_in_a_flag()
    {
        Assert.Equal(
            [$"--data-dir: {CarriageReturn}"],
            Assert.IsType<CommandLine.Invalid>(Read(["--data-dir", "data\r"], [], exists: false)).Problems);
        Assert.Equal(
            [$"invalid value \"\"http://a:1\"\" for flag -listen-peer-urls: {Quotes}"],
            Assert.IsType<CommandLine.Invalid>(Read(["--listen-peer-urls=\"http://a:1\""], [], exists: false)).Syntax);
    }

    [Fact]
    public void Quotes_around_the_initial_cluster_are_reported() => Assert.Contains(
        "error setting up initial cluster: the value has quotes around it (",
        Assert.Single(Assert.IsType<CommandLine.Invalid>(
            Read([], new() { ["ETCD_INITIAL_CLUSTER"] = "\"default=http://localhost:2380\"" }, exists: false)).Problems),
        StringComparison.Ordinal);

    [Fact]
    public void An_existing_member_keeps_a_value_with_stray_characters_and_warns()
    {
        var run = Assert.IsType<CommandLine.RunServer>(Read([], new() { ["ETCD_DATA_DIR"] = "data\r" }, exists: true));

        Assert.Equal("data\r", run.Settings.DataDir);
        Assert.Contains(
            "ETCD_DATA_DIR: the value ends with a carriage return; it is used as it is, since it was before",
            run.Notes.Select(note => note.Text));
    }

    [Fact]
    public void Whitespace_in_URL_lists_is_trimmed()
    {
        var run = Assert.IsType<CommandLine.RunServer>(Read(
            [], new() { ["ETCD_LISTEN_PEER_URLS"] = "http://127.0.0.1:1 , http://127.0.0.1:2\r" }, exists: false));

        Assert.Equal(["http://127.0.0.1:1", "http://127.0.0.1:2"], run.Settings.ListenPeerUrls.Select(url => url.ToString()));
    }

    private static CommandLine Read(string[] arguments, Dictionary<string, string> variables, bool exists) =>
        CommandLine.Read(arguments, variables, _ => exists);
}
