using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Files;

namespace Netcd.Tests.Configuration.Files;

/// <summary>
/// Tests configuration files with the settings found in etcd's samples and packages, and in the templates of Ansible, Puppet, Juju,
/// Helm and Kubernetes.
/// </summary>
public sealed partial class PublishedFileTests : IDisposable
{
    private static readonly string Folder =
        Path.Combine(SourceTree.Root, "tests", "Netcd.Tests", "Configuration", "Files", "Published");

    /// <summary>The expected warnings, by file name.</summary>
    private static readonly Dictionary<string, string[]> Warnings = new()
    {
        ["boot-servers"] =
        [
            "flag \"enable-pprof (FILE:13)\" has no effect in netcd - ignoring (use perf).",
        ],
        ["kubernetes-by-hand"] =
        [
            "FILE:41: unknown key peer-client-cert-auth - ignoring (write client-cert-auth)",
            "flag \"enable-pprof (FILE:25)\" has no effect in netcd - ignoring (use perf).",
        ],
        ["milvus"] =
        [
            "advertise-client-urls (FILE:2) has http://0.0.0.0:2379, which leads clients to their own machine "
            + "(give an address or a name by which they reach this one)",
        ],
        ["misspelt-key"] =
        [
            "FILE:7: unknown key advertise-client-url - ignoring (did you mean advertise-client-urls?)",
            "listen-client-urls (FILE:5) is set without advertise-client-urls: clients on other "
            + "machines are directed to http://localhost:2379 (give the URLs that they reach this member by)",
        ],
        ["rke2-with-options-of-3.5"] =
        [
            "flag \"socket-reuse-port (FILE:28)\" has no effect in netcd - ignoring (a port belongs to one server).",
            "flag \"socket-reuse-address (FILE:27)\" has no effect in netcd - ignoring (it is always so).",
        ],
        ["sample-of-etcd-3.4"] =
        [
            "flag \"enable-pprof (FILE:25)\" has no effect in netcd - ignoring (use perf).",
        ],
        ["script-with-own-keys"] =
        [
            "FILE:9: unknown key peer-cert-file - ignoring (write cert-file)",
            "FILE:14: unknown key peer-trusted-ca-file - ignoring (write trusted-ca-file in the section "
            + "peer-transport-security)",
        ],
        ["sections-without-indentation"] =
        [
            "FILE:12: unknown key cert-file - ignoring (write cert-file in the section client-transport-security)",
            "FILE:13: unknown key key-file - ignoring (write key-file in the section client-transport-security)",
            "FILE:14: unknown key client-cert-auth - ignoring (write client-cert-auth in the section "
            + "client-transport-security)",
        ],
        ["tuned-for-v3"] =
        [
            "FILE:10: unknown key experimental - ignoring",
        ],
    };

    private readonly CertificateFolder _directory = new();

    public void Dispose() => _directory.Dispose();

    public static TheoryData<string> Names => [.. Files];

    private static IEnumerable<string> Files =>
        Directory.GetFiles(Folder, "*.yml").Select(Path.GetFileNameWithoutExtension).OfType<string>().Order();

    [Theory, MemberData(nameof(Names))]
    public void It_starts_with_no_more_than_a_warning(string name)
    {
        var issued = _directory.Authority.Issue("node");
        var file = _directory.Child("etcd.yml");
        var text = File.ReadAllText(Path.Combine(Folder, $"{name}.yml"));
        File.WriteAllText(file, CertificateKey().Replace(text, key => $"{key.Groups[1].Value}: " + key.Groups[1].Value switch
        {
            "cert-file" => issued.CertFile,
            "key-file" => issued.KeyFile,
            _ => _directory.Authority.File,
        }));

        var read = CommandLine.Read(["--config-file", file], new Dictionary<string, string>(), memberExists: _ => false);

        Assert.Equal([], read is CommandLine.Invalid refused ? refused.Syntax.Concat(refused.Problems) : []);
        Assert.Equal(
            Warnings.GetValueOrDefault(name, []),
            Assert.IsType<CommandLine.RunServer>(read).Notes
                .Where(note => note.Level == LogLevel.Warning && note.Text.Contains(file, StringComparison.Ordinal)
                    && !note.Text.StartsWith("The scheme of", StringComparison.Ordinal)) // etcd also warns about http mixed with https.
                .Select(note => note.Text.Replace(file, "FILE")));
    }

    [Fact]
    public void Every_warning_belongs_to_a_file() => Assert.Empty(Warnings.Keys.Except(Files));

    [GeneratedRegex(@"\b(cert-file|key-file|trusted-ca-file): *['""]?[\w./-]+['""]?")]
    private static partial Regex CertificateKey();
}
