using Netcd.Configuration;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Configuration;

/// <summary>Tests the output of <c>netcd config</c>.</summary>
public sealed class SettingsTextTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Each_setting_is_shown_with_its_source()
    {
        var shown = Show(["--name", "n1"], new() { ["ETCD_SNAPSHOT_COUNT"] = "5", ["ETCD_LOG_OUTPUT"] = "stdout" });

        Assert.Equal("name: 'n1' # flag", LineOf("name", shown));
        Assert.Equal("snapshot-count: 5 # variable ETCD_SNAPSHOT_COUNT", LineOf("snapshot-count", shown));
        Assert.Equal("data-dir: 'n1.etcd' # default", LineOf("data-dir", shown));
        Assert.Equal("initial-cluster: 'n1=http://localhost:2380' # default", LineOf("initial-cluster", shown));
        Assert.Equal("log-outputs: ['stdout'] # variable ETCD_LOG_OUTPUT", LineOf("log-outputs", shown));
        Assert.IsType<CommandLine.RunServer>(shown.Outcome);
    }

    [Fact]
    public void The_output_is_an_equivalent_configuration_file()
    {
        var first = Show([
            "--name=it's", "--cert-file=/c", "--peer-client-cert-auth", "--cipher-suites=A,B", "--initial-cluster-token=",
            "--data-dir=/a\tb\\c", "--log-outputs=stdout,/var/log/etcd.log", "--max-wals=0", "--audit-log=/é"]);
        var file = _directory.Child("etcd.yml");
        File.WriteAllText(file, first.Text);

        var second = Show(["--config-file", file]);

        Assert.Equal(ValuesOf(first), ValuesOf(second));
        Assert.Equal($"name: 'it''s' # file {file}:1", LineOf("name", second));
    }

    [Fact]
    public void Valid_settings_are_shown_despite_errors()
    {
        var shown = Show(["--name", "n1", "--heartbeat-interval", "soon"]);

        Assert.Equal("name: 'n1' # flag", LineOf("name", shown));
        Assert.Equal(2, Assert.IsType<CommandLine.Invalid>(shown.Outcome).ExitCode);
    }

    [Fact]
    public void No_password_is_shown()
    {
        const string Url = "http://user:secret@10.0.0.1:2379";
        var shown = Show(["--initial-cluster", $"default={Url}"], new() { ["ETCD_LISTEN_CLIENT_URLS"] = Url });

        Assert.DoesNotContain("secret", shown.Text);
        Assert.DoesNotContain("secret", string.Join('\n', Assert.IsType<CommandLine.Invalid>(shown.Outcome).Problems));
    }

    private static CommandLine.ShowSettings Show(string[] arguments, Dictionary<string, string>? variables = null) =>
        Assert.IsType<CommandLine.ShowSettings>(
            CommandLine.Read(["config", .. arguments], variables ?? [], memberExists: _ => false));

    private static string LineOf(string key, CommandLine.ShowSettings shown) =>
        string.Join(' ', shown.Text.Split('\n').First(line => line.StartsWith($"{key}:", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static IEnumerable<string> ValuesOf(CommandLine.ShowSettings shown) =>
        shown.Text.Split('\n').Select(line => line.Split(" # ")[0].TrimEnd());
}
