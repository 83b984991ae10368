using System.Text;
using Netcd.Configuration;
using Netcd.Configuration.Files;
using Netcd.Flags;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Configuration.Files;

public sealed class ConfigFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("", "restored", "--data-dir restored holds a member")]
    [InlineData("", "data/n1", "one level too deep")]
    [InlineData("", "data", null)]
    [InlineData("", "elsewhere", null)]
    [InlineData("initial-cluster-state: existing\ninitial-cluster: n1=http://localhost:2380,n2=http://localhost:2382", "restored", null)]
    public void No_empty_cluster_starts_beside_the_member_that_was_meant(string setting, string member, string? refusal)
    {
        File.WriteAllText(_directory.Child("n1.yml"), $"name: n1\ndata-dir: data\n{setting}");

        var outcome = CommandLine.Read(
            ["--config-file", _directory.Child("n1.yml"), "--data-dir", "restored"], new Dictionary<string, string>(),
            memberExists: settings => settings.DataDir == member);

        Assert.Equal(refusal is null, outcome is CommandLine.RunServer);
        Assert.Contains(refusal ?? "", (outcome as CommandLine.Invalid)?.Problems.Single() ?? "", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_empty_cluster_starts_where_a_restore_was_killed(bool hasWrittenWal)
    {
        var staging = Directory.CreateDirectory(_directory.Child("data/netcdctl.part")).FullName;

        var outcome = CommandLine.Read(
            ["--data-dir", _directory.Child("data")], new Dictionary<string, string>(),
            memberExists: settings => hasWrittenWal && settings.DataDir == staging);

        Assert.Contains("run the restore again", Assert.IsType<CommandLine.Invalid>(outcome).Problems.Single(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Only_a_restored_member_in_the_directory_of_the_package_was_meant(bool isRestored)
    {
        var member = _directory.Child("var/lib/etcd/default");
        Directory.CreateDirectory($"{member}/member/snap");
        File.WriteAllText($"{member}/member/snap/{(isRestored ? "0000000000000001-0000000000000001.snap" : "db")}", "");

        var outcome = CommandLine.Read(
            [], new Dictionary<string, string> { ["ETCD_DATA_DIR"] = _directory.Child("var/lib/etcd") },
            memberExists: settings => settings.DataDir == member);

        Assert.Equal(isRestored, outcome is CommandLine.Invalid { Problems: [var problem] } && problem.Contains("one level too deep"));
        Assert.Equal(!isRestored, outcome is CommandLine.RunServer);
    }

    [Theory]
    [InlineData("restored", true)]
    [InlineData("var/lib/etcd/default", false)] // The package's unit always sets it.
    public void A_variable_names_the_member_that_was_meant_too(string path, bool isRefused)
    {
        var member = _directory.Child(path);
        File.WriteAllText(_directory.Child("n1.yml"), "name: n1\ndata-dir: data");

        var outcome = CommandLine.Read(
            ["--config-file", _directory.Child("n1.yml")], new Dictionary<string, string> { ["ETCD_DATA_DIR"] = member },
            memberExists: settings => settings.DataDir == member);

        Assert.Equal(isRefused, outcome is CommandLine.Invalid { Problems: [['E', 'T', 'C', 'D', '_', ..]] });
        Assert.Equal(!isRefused, outcome is CommandLine.RunServer);
    }

    [Theory]
    [InlineData("ETCD_INITIAL_CLUSTER_STATE", "existing", true)]
    [InlineData("ETCD_INITIAL_CLUSTER_STATE", "new", false)]
    [InlineData("ETCD_REJOIN", "http://127.0.0.1:1", true)]
    public void A_member_that_was_told_to_join_does_not_bootstrap(string variable, string value, bool isRefused)
    {
        File.WriteAllText(_directory.Child("n1.yml"), "name: n1\ndata-dir: data");

        var outcome = CommandLine.Read(
            ["--config-file", _directory.Child("n1.yml")], new Dictionary<string, string> { [variable] = value },
            memberExists: static _ => false);

        Assert.Equal(!isRefused, outcome is CommandLine.RunServer);
    }

    [Theory]
    [InlineData("default other", true)]
    [InlineData("n1 n2 lost+found", true)]
    [InlineData("n1 other", false)]
    public void A_member_without_a_name_does_not_start_empty_above_restored_ones(string children, bool isRefused)
    {
        Array.ForEach(children.Split(' '), name => Directory.CreateDirectory(_directory.Child(name)));

        var outcome = CommandLine.Read(
            ["--data-dir", _directory.Path], new Dictionary<string, string>(),
            memberExists: static settings =>
                Directory.Exists(settings.DataDir) && Path.GetFileName(settings.DataDir) is "default" or "n1" or "n2");

        Assert.Equal(!isRefused, outcome is CommandLine.RunServer);
    }

    /// <summary>File content, and the flags that it sets.</summary>
    public static TheoryData<string, string> Accepted => new()
    {
        // Parsed as in etcd 3.4.
        { "name: n1 # the first", "name=n1" },
        { "name:\tn1", "name=n1" },
        { "Name: n1", "name=n1" },
        { "name: a\nname: b", "name=b" },
        { "name: 'it''s'", "name=it's" },
        { "name: \"\\u00e9\"", "name=é" },
        { "snapshot-count: 10_000", "snapshot-count=10_000" },
        { "snapshot-count: 1e3", "snapshot-count=1000" },
        { "pre-vote: no\nenable-v2: On", "enable-v2=true pre-vote=false" },
        { "wal-dir:\ncors: ''\nname: ~\nlog-level: null", "" },
        { "initial-cluster-token: ''", "initial-cluster-token=" },
        { "client-transport-security:\n  cert-file: a\npeer-transport-security:\n  cert-file: b", "cert-file=a peer-cert-file=b" },
        { "client-transport-security:", "" },
        { "name: a\n---\nname: b", "name=a" },
        { "", "" },
        { "# nothing", "" },

        // Rejected by etcd, but unambiguous.
        { "name: 0123", "name=0123" },
        { "initial-cluster-token: 767704", "initial-cluster-token=767704" },
        { "snapshot-count: '5'", "snapshot-count=5" },
        { "enable-v2: 'true'", "enable-v2=true" },
        { "proxy: off", "proxy=off" },
        { "log-outputs: stderr", "log-outputs=stderr" },
        { "log-outputs: [stdout, stderr]", "log-outputs=stdout,stderr" },
        { "listen-client-urls:\n- http://a:1\n- http://b:1", "listen-client-urls=http://a:1,http://b:1" },

        // Settings for which etcd 3.4 has no key.
        {
            "peer-transport-security: {allowed-cn: n, crl-file: c, skip-client-san-verification: true}",
            "peer-cert-allowed-cn=n peer-crl-file=c peer-skip-client-san-verification=true"
        },
        { "dialect: 2.3", "dialect=2.3" },
    };

    [Theory, MemberData(nameof(Accepted))]
    public void A_file_sets_the_equivalent_flags(string text, string expected)
    {
        var file = FileWith(text);

        Assert.Empty(file.Problems);
        Assert.Equal(expected, SetBy(file));
    }

    /// <summary>File content, and its errors.</summary>
    public static TheoryData<string, string[]> Rejected => new()
    {
        {
            "heartbeat-interval: soon\nname: n\nlog-level: loud",
            [
                "FILE:1: invalid value \"soon\" for heartbeat-interval: parse error (give a whole number from 0 to 2147483647)",
                "FILE:3: invalid value \"loud\" for log-level: invalid value (give debug, info, warn, error, panic or fatal)",
            ]
        },
        {
            "peer-transport-security:\n  client-cert-auth: maybe",
            [
                "FILE:2: invalid value \"maybe\" for peer-transport-security.client-cert-auth: parse error (give true or false)",
            ]
        },
        {
            "client-transport-security: yes",
            ["FILE:1: client-transport-security has no value of its own (write its keys below it, indented with spaces)"]
        },
        { "name: {a: b}", ["FILE:1: invalid value for name: expected one value or a list of values"] },
        { "name: n1\nclient-transport-security:\n\tcert-file: a", ["FILE:3: a tab in the indentation (YAML allows only spaces)"] },
        {
            "ETCD_NAME=n1\nETCD_DATA_DIR=/var/lib/etcd",
            ["FILE:1: a variable, not YAML (write name: value, or load the file with EnvironmentFile= of systemd)"]
        },
        {
            "heartbeat-interval: soon\nname: 'n1\n",
            [
                "FILE:1: invalid value \"soon\" for heartbeat-interval: parse error (give a whole number from 0 to 2147483647)",
                "FILE:2: not YAML: while scanning a quoted scalar, found unexpected end of stream "
                + "(check the indentation and the quotes)",
            ]
        },
        {
            "data-dir: /var/lib/etcd\nname: {{ inventory_hostname }}",
            ["FILE:2: a template (render it first with the tool it was written for)"]
        },
        { "name: n1\ncors: *", ["FILE:2: a * without quotes (write '*')"] },
        { "name: *n", ["FILE:1: not YAML: no anchor &n is defined before *n (check the indentation and the quotes)"] },
    };

    [Theory, MemberData(nameof(Rejected))]
    public void Every_error_is_reported_with_its_line_number(string text, string[] problems) =>
        Assert.Equal(problems, FileWith(text).Problems.Select(MaskPath));

    /// <summary>File content, and a warning that etcd would not give.</summary>
    public static TheoryData<string, string> Suspicious => new()
    {
        { "advertise-client-url: a", "FILE:1: unknown key advertise-client-url - ignoring (did you mean advertise-client-urls?)" },
        { "initial_advertise_peer_urls: a",
            "FILE:1: unknown key initial_advertise_peer_urls - ignoring (write initial-advertise-peer-urls)" },
        { "cert-file: a", "FILE:1: unknown key cert-file - ignoring (write cert-file in the section client-transport-security)" },
        {
            "peer-transport-security:\n  peer-client-cert-auth: true",
            "FILE:2: unknown key peer-client-cert-auth - ignoring (write client-cert-auth)"
        },
        {
            "peer-transport-security:\n  trusted_ca_file: a",
            "FILE:2: unknown key trusted_ca_file - ignoring (write trusted-ca-file)"
        },
        { "client-transport-security:\n  name: a", "FILE:2: unknown key name - ignoring (write name without indentation)" },
        {
            // Non-breaking spaces copied from a web page.
            "client-transport-security:\n  key-file: a\n\u00A0\u00A0cert-file: a\n",
            "FILE:3: unknown key \u00A0\u00A0cert-file - ignoring (write cert-file in the section client-transport-security)"
        },
        { "config-file: a", "FILE:1: unknown key config-file - ignoring" },
        { "name: a\nname: b", "FILE:2: name is set again here; the last value is used" },
        { "name: a\n---\nname: b", "FILE:2: the rest of the file is ignored, since --- begins another document" },
    };

    [Theory, MemberData(nameof(Suspicious))]
    public void An_ignored_key_is_reported_with_the_closest_name(string text, string warning) =>
        Assert.Equal(warning, MaskPath(Assert.Single(FileWith(text).Warnings)));

    public static TheoryData<string, byte[]> Encodings => new()
    {
        { "UTF-8 with a mark", [.. Encoding.UTF8.Preamble, .. "name: é\r\n"u8] },
        { "UTF-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes("name: é\r\n")] },
    };

    [Theory, MemberData(nameof(Encodings))]
    public void Encodings_of_Windows_editors_are_accepted(string encoding, byte[] content)
    {
        var path = _directory.Child("etcd.yml");
        File.WriteAllBytes(path, content);

        Assert.True("name=é" == SetBy(ConfigFileReader.Read(path, "--config-file")), encoding);
    }

    [Theory]
    [InlineData("latin1")]
    [InlineData("utf-16")]
    public void Another_encoding_without_a_mark_is_refused(string encoding)
    {
        var path = _directory.Child("etcd.yml");
        File.WriteAllBytes(path, Encoding.GetEncoding(encoding).GetBytes("data-dir: /é\n"));

        Assert.Equal(
            ["--config-file: FILE: it is not UTF-8 (save it as UTF-8)"],
            ConfigFileReader.Read(path, "--config-file").Problems.Select(MaskPath));
    }

    [Fact]
    public void A_file_that_cannot_be_opened_is_the_only_problem()
    {
        var path = _directory.Child("missing.yml");

        Assert.Equal([$"--config-file: open {path}: no such file or directory (correct the path)"], ProblemsOf("--config-file", path));
        Assert.Equal(
            [$"--config-file: {_directory.Path} is a directory (give the file in it)"],
            ProblemsOf("--config-file", _directory.Path));
    }

    [Fact]
    public void Other_flags_and_variables_are_ignored_and_logged()
    {
        var path = _directory.Child("etcd.yml");
        File.WriteAllText(path, "name: file\n");

        var run = Assert.IsType<CommandLine.RunServer>(CommandLine.Read(
            ["--name", "flag", "--wal-dir=/wal"],
            new Dictionary<string, string>
            {
                ["ETCD_CONFIG_FILE"] = path,
                ["ETCD_DATA_DIR"] = "/data",
                ["ETCD_HEARTBEAT_INTERVAL"] = "soon",
            },
            memberExists: _ => false));

        Assert.Equal(("file", "file.etcd", null), (run.Settings.Name, run.Settings.DataDir, run.Settings.WalDir));
        Assert.Equal(
            [
                "Loading server configuration from \"FILE\". Other configuration command line flags and environment variables "
                + "will be ignored if provided.",
                "--name is ignored, since the settings come from FILE (write name there)",
                "--wal-dir is ignored, since the settings come from FILE (write wal-dir there)",
                "ETCD_DATA_DIR is ignored, since the settings come from FILE (write data-dir there)",
            ],
            run.Notes.Select(note => MaskPath(note.Text)));
    }

    [Fact]
    public void Conflicting_settings_are_reported_with_their_line_numbers()
    {
        var path = _directory.Child("etcd.yml");
        File.WriteAllText(path, "name: n1\nelection-timeout: 100\ninitial-cluster: n2=http://localhost:2380\nnmae: n2\n");

        Assert.Equal(
            [
                "election-timeout (FILE:2)[100ms] should be at least as 5 times as heartbeat-interval[100ms] "
                + "(raise the first or lower the second)",
                "couldn't find local name \"n1\" in the initial cluster configuration (add n1=http://localhost:2380 to "
                + "initial-cluster (FILE:3), or start with a name (FILE:1) that it lists)",
                "FILE:4: unknown key nmae - ignoring (did you mean name?)",
            ],
            ProblemsOf("--config-file", path).Select(MaskPath));
    }

    private static IReadOnlyList<string> ProblemsOf(params string[] arguments) => Assert.IsType<CommandLine.Invalid>(
        CommandLine.Read(arguments, new Dictionary<string, string>(), memberExists: _ => false)).Problems;

    private static string SetBy(FlagSource file) => string.Join(
        ' ', file.Values.Where(value => value.Key != EtcdFlags.ConfigFile)
            .Select(value => $"{value.Key.Name}={value.Value}").Order(StringComparer.Ordinal));

    private ConfigFile FileWith(string text)
    {
        var path = _directory.Child("etcd.yml");
        File.WriteAllText(path, text);
        return ConfigFileReader.Read(path, "--config-file");
    }

    private string MaskPath(string text) => text.Replace(_directory.Child("etcd.yml"), "FILE");
}
