using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Documents;
using YamlDotNet.RepresentationModel;

namespace Netcd.EndToEnd.Tests.Setups;

/// <summary>A published etcd setup: its settings file, and the script that would start etcd with it.</summary>
/// <param name="Text">The file's content.</param>
/// <param name="Script">A shell script, which finds the file at <c>/setup</c>.</param>
internal sealed partial record PublishedSetup(string Text, string Script)
{
    private static readonly string[] Folders =
        ["tests/Netcd.EndToEnd.Tests/Setups/Published", "tests/Netcd.Tests/Configuration/Files/Published"];

    /// <summary>The setups' file names: environment files, systemd units, compose files and configuration files.</summary>
    public static IEnumerable<string> Names => Files.Select(Path.GetFileName).OfType<string>().Order(StringComparer.Ordinal);

    private static IEnumerable<string> Files => Folders.SelectMany(folder => Directory.GetFiles(Path.Combine(DocPage.Repository, folder)));

    /// <summary>All hosts in the setup's URLs, except local ones.</summary>
    public IEnumerable<string> Hosts => HostOfUrl().Matches(Text).Select(url => url.Groups[1].Value.Trim('[', ']'))
        .Where(host => host is not ("localhost" or "0.0.0.0" or "::1") && !host.StartsWith("127.", StringComparison.Ordinal)).Distinct();

    public static PublishedSetup Read(string name)
    {
        var text = File.ReadAllText(Files.Single(file => Path.GetFileName(file) == name));
        return new PublishedSetup(text, name switch
        {
            _ when name.EndsWith(".env", StringComparison.Ordinal) => "set -a; . /setup; exec etcd",
            _ when name.EndsWith(".service", StringComparison.Ordinal) => ScriptFromUnit(text),
            _ when name.EndsWith(".compose.yml", StringComparison.Ordinal) => ScriptFromCompose(text),
            _ => "exec etcd --config-file /setup",
        });
    }

    /// <summary>Converts a systemd unit to a script. systemd and the shell treat quotes and variables almost alike.</summary>
    private static string ScriptFromUnit(string text)
    {
        var lines = text.Replace("\\\n", " ", StringComparison.Ordinal).Replace("%m", "4d2a", StringComparison.Ordinal).Split('\n');
        return string.Join('\n', [.. Values("Environment=").Select(value => $"export {value}"), $"exec {Values("ExecStart=").Single()}"]);

        IEnumerable<string> Values(string key) =>
            lines.Where(line => line.StartsWith(key, StringComparison.Ordinal)).Select(line => line[key.Length..]);
    }

    /// <summary>Converts the first service to a script. Version 1 compose files have no services section.</summary>
    private static string ScriptFromCompose(string text)
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(text));
        var file = (YamlMappingNode)yaml.Documents[0].RootNode;
        var services = file.Children.TryGetValue("services", out var section) ? (YamlMappingNode)section : file;
        var service = (YamlMappingNode)services.Children[0].Value;
        var variables = Child("environment") switch
        {
            YamlMappingNode map => map.Children.Select(pair => $"{pair.Key}={pair.Value}"),
            YamlSequenceNode list => list.Select(item => $"{item}"),
            _ => [],
        };
        var words = string.Join(' ', Words("entrypoint"), Words("command"));
        return string.Join(
            '\n', [.. variables.Select(variable => $"export '{variable}'"), $"exec {(words.Trim().Length > 0 ? words : "etcd")}"]);

        YamlNode? Child(string key) => service.Children.TryGetValue(key, out var child) ? child : null;

        string Words(string key) =>
            Child(key) is YamlSequenceNode list ? string.Join(' ', list.Select(item => $"'{item}'")) : $"{Child(key)}";
    }

    [GeneratedRegex(@"https?://(\[[^\]]+\]|[^/:\s""',]+):")]
    private static partial Regex HostOfUrl();
}
