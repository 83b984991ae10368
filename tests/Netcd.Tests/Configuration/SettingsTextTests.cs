using System.Collections;
using Netcd.Check;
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
        string[] arguments = [
            "--name=it's", "--cert-file=/c", "--peer-auto-tls", "--cipher-suites=A,B", "--initial-cluster-token=",
            "--data-dir=/a\tb\\c", "--log-outputs=stdout,/var/log/etcd.log", "--max-wals=0", "--audit-log=/é"];
        var file = _directory.Child("etcd.yml");
        File.WriteAllText(file, Show(arguments).Text);

        var second = Show(["--config-file", file]);

        Assert.Equal(Describe(Check(arguments).Settings), Describe(Check("--config-file", file).Settings));
        Assert.Equal($"name: 'it''s' # file {file}:1", LineOf("name", second));
    }

    [Theory]
    [InlineData("--name=n1")]
    [InlineData("--enable-v2 --max-wals=5")]
    [InlineData("--allow-v3-keys")]
    [InlineData("--v2-deprecation=write-only")]
    [InlineData("--discovery=http://127.0.0.1:1/token")]
    [InlineData("--discovery-endpoints=http://127.0.0.1:1 --discovery-token=t")]
    [InlineData("--proxy=on --initial-cluster=a=http://127.0.0.1:1")]
    [InlineData("--statefulset --name=s-1 --initial-advertise-peer-urls=http://s-1.d:2380")]
    public void A_default_that_is_printed_changes_no_setting(string arguments)
    {
        var file = _directory.Child("etcd.yml");
        File.WriteAllText(file, Show(arguments.Split(' ')).Text);

        var given = Check(arguments.Split(' '));
        var printed = Check("--config-file", file);

        Assert.Empty((given.Outcome as CommandLine.Invalid)?.Problems ?? []);
        Assert.Empty((printed.Outcome as CommandLine.Invalid)?.Problems ?? []);
        Assert.Equal(Describe(given.Settings), Describe(printed.Settings));
    }

    [Theory]
    [InlineData("--max-wals=5", true)]
    [InlineData("--max-wals=0", false)]
    [InlineData("--name=n1", false)]
    public void The_check_says_what_a_limit_of_WAL_files_costs(string argument, bool warns) => Assert.Equal(
        warns,
        FlagCheck.Run(Check(argument), directory: null)
            .Any(static finding => finding.Text.Contains("absent member", StringComparison.Ordinal)));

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

    private static CommandLine.CheckMember Check(params string[] arguments) => Assert.IsType<CommandLine.CheckMember>(
        CommandLine.Read(["check", .. arguments], new Dictionary<string, string>(), memberExists: _ => false));

    /// <summary>Lists all values by their paths, but for those that only name a source or are drawn at random.</summary>
    private static IEnumerable<string> Describe(object? value, string path = "") => value switch
    {
        IEnumerable items and not string => items.Cast<object>().SelectMany(item => Describe(item, path)),
        not (null or Enum) when value.GetType().Namespace?.StartsWith("Netcd", StringComparison.Ordinal) == true =>
            from property in value.GetType().GetProperties()
            where property.CanWrite && property.Name is not ("Seed" or "DataDirIsDefault")
            from line in Describe(property.GetValue(value), $"{path}.{property.Name}")
            select line,
        _ => [$"{path}={value}"],
    };
}
