using System.Text.RegularExpressions;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>Tests that the v3 commands have the output and exit code of etcdctl 3.5 and etcdutl, against both etcd and netcd.</summary>
/// <remarks>Each program runs the writes on its own new cluster. Both have the same ports, and so the same IDs.</remarks>
[Trait("Tier", "Integration")]
public sealed partial class SameAsEtcdctl35Tests
{
    [Theory]
    [InlineData("command-line", "none")]
    [InlineData("keys", "netcd")]
    [InlineData("maintenance", "netcd")]
    [InlineData("users", "netcd")]
    public async Task Calls_give_the_same_output_errors_and_exit_code(string file, string server)
    {
        var program = server == "etcd" ? ServerProgram.Etcd35 : ServerProgram.Netcd(typeof(SameAsEtcdctl35Tests).Assembly);
        using var certificates = new CertificateFolder();
        var calls = V3Line.Load(file);
        var options = new ServerOptions { DataDir = certificates.Child("run/data"), SecureClientPort = FreePorts.Take() };
        var placeholders = new Dictionary<string, string>
        {
            ["url"] = $"127.0.0.1:{options.ClientPort}",
            ["tls"] = $"127.0.0.1:{options.SecureClientPort}",
            ["peer"] = options.PeerUrl,
            ["down"] = $"127.0.0.1:{FreePorts.Take()}",
            ["dir"] = certificates.Child("run"),
            ["ca"] = certificates.Authority.File,
            ["stranger"] = certificates.UntrustedAuthority.File,
            ["cert"] = certificates.Good.CertFile,
            ["key"] = certificates.Good.KeyFile,
        };
        options = options with
        {
            Extra =
            [
                .. server == "netcd" ? (string[])["--dialect", "3.5"] : [],
                "--bcrypt-cost", "4", "--cert-file", placeholders["cert"], "--key-file", placeholders["key"], "--client-cert-auth",
                "--trusted-ca-file", placeholders["ca"],
                "--listen-client-urls", $"{options.ClientUrl},{options.SecureClientUrl},unix://{placeholders["dir"]}/socket",
            ],
        };

        var expected = new Dictionary<int, CtlResult>();
        var mismatches = new List<string>();
        var isSameRelease = $"{await ServerProgram.ReadEtcd35ReleaseAsync()}" == V3HelpPages.EtcdVersion;
        foreach (var isOriginal in (bool[])[true, false])
        {
            var directory = Directory.CreateDirectory(placeholders["dir"]);
            using var process = server == "none" ? null : await ServerProcess.StartAsync(program, options);
            using var client = new NetcdV3Client(
                new NetcdV3ClientOptions { Endpoints = [new Uri(options.ClientUrl)], RequestTimeout = Poll.Deadline });
            foreach (var (number, call) in calls.Index())
            {
                if (call.Line.StartsWith('!'))
                {
                    await PrepareAsync(client, call.Line, placeholders);
                    continue;
                }

                // etcdctl runs the writes in the first pass, and the reads beside netcdctl in the second.
                if (isOriginal != call.IsRead)
                {
                    expected[number] = Normalize(await call.RunAsync(placeholders, ServerProgram.Etcd35Tool), call);
                }

                if (!isOriginal && Normalize(await call.RunAsync(placeholders, original: null), call) is var actual
                    && (call.Differs ? actual == expected[number] : actual != expected[number])
                    && (isSameRelease || !DependsOnRelease(call, expected[number]))
                    && !await EqualsNextReadAsync(call, actual))
                {
                    mismatches.Add($"{call.Line}\n  etcdctl: {expected[number]}  netcdctl: {actual}");
                }
            }

            await (process?.KillAsync() ?? Task.CompletedTask);
            directory.Delete(recursive: true);
        }

        Assert.True(mismatches.Count == 0, string.Join('\n', mismatches));

        // netcd commits its backend by the clock, which changes its size. So a read equals either etcdctl's before it, or that after it.
        async Task<bool> EqualsNextReadAsync(V3Line call, CtlResult actual) =>
            call is { IsRead: true, Differs: false }
            && actual == Normalize(await call.RunAsync(placeholders, ServerProgram.Etcd35Tool), call);
    }

    [Theory]
    [InlineData("keys", "etcd")]
    [InlineData("maintenance", "etcd")]
    [InlineData("users", "etcd")]
    [Trait("Tier", "Release")]
    public Task They_do_against_etcd_too(string file, string server) => Calls_give_the_same_output_errors_and_exit_code(file, server);

    /// <summary>Debian builds etcdctl 3.5 with a newer table library than etcd's releases have. Its 3.4 draws tables as they do.</summary>
    [Fact]
    public async Task Tables_are_drawn_as_in_the_releases_of_etcd()
    {
        using var directory = new TemporaryDirectory();
        using var server = await ServerProcess.StartAsync(ServerProgram.Etcd, new() { Name = "名前 n", DataDir = directory.Child("data") });
        using var client = new NetcdV3Client(
            new NetcdV3ClientOptions { Endpoints = [new Uri(server.Options.ClientUrl)], RequestTimeout = Poll.Deadline });
        var placeholders = new Dictionary<string, string> { ["url"] = server.Options.ClientUrl };
        await PrepareAsync(client, "!alarm", placeholders);
        await client.Maintenance.DefragmentAsync(); // Commits the backend, whose size then stays the same.

        foreach (var line in (string[])["member list -w table", "endpoint status -w table", "endpoint hashkv -w table"])
        {
            var call = new V3Line(line, IsRead: true, Differs: false);
            Assert.Equal(
                await call.RunAsync(placeholders, _ => Installed.Find("etcdctl")), await call.RunAsync(placeholders, original: null));
        }
    }

    /// <summary>Help pages, the version and etcdutl's <c>check</c> change between patch releases.</summary>
    private static bool DependsOnRelease(V3Line call, CtlResult original) =>
        call.Line is "version" or "etcdutl version" || call.Line.StartsWith("etcdutl check", StringComparison.Ordinal)
        || $"{original.Output}{original.Errors}".Contains("usage:", StringComparison.OrdinalIgnoreCase);

    /// <summary>Does what etcdctl has no command for.</summary>
    private static async Task PrepareAsync(NetcdV3Client client, string step, Dictionary<string, string> placeholders)
    {
        if (step.Split(' ') is ["!lease", var id])
        {
            await client.Leases.GrantAsync(new LeaseGrantRequest { ID = Convert.ToInt64(id, fromBase: 16), TTL = 600 });
            return;
        }

        foreach (var member in (await client.Members.ListAsync(new())).Members)
        {
            placeholders[member.IsLearner ? "learner" : "id"] = $"{member.ID:x}";
            if (step == "!alarm")
            {
                await client.Maintenance.AlarmAsync(
                    new() { Action = AlarmRequest.Types.AlarmAction.Activate, MemberID = member.ID, Alarm = AlarmType.Nospace });
            }
        }
    }

    /// <summary>Removes times, Debian's table borders, and from writes the IDs that a server draws and the order that they cause.</summary>
    private static CtlResult Normalize(CtlResult result, V3Line call)
    {
        var output = Times().Replace(result.Output, "...");
        output = string.Concat(output.Select(letter => letter switch { '─' => '-', '│' => '|', >= '┌' and <= '┼' => '+', _ => letter }));
        if (call.Line.Contains("health -w table", StringComparison.Ordinal))
        {
            output = Padding().Replace(output, "$1"); // The width of a column depends on the time.
        }

        if (!call.IsRead && DrawsIds().IsMatch(call.Line))
        {
            output = Lists().Replace(
                Ids().Replace(output, "ID"), list => string.Join(',', list.Value.Split(',').Order(StringComparer.Ordinal)));
        }

        return result with { Output = output };
    }

    [GeneratedRegex(@"\b[0-9.]+(ms|µs)\b|(?<=took\W+)[0-9.]+s|\b[0-9]+\.[0-9]+s\b|(?<=remaining\(|""ttl"":|""TTL"" : )[56][0-9][0-9]")]
    private static partial Regex Times();

    [GeneratedRegex("([ -])\\1+")]
    private static partial Regex Padding();

    [GeneratedRegex("^(lease grant|member (add|remove|update)|elect|lock)")]
    private static partial Regex DrawsIds();

    [GeneratedRegex(@" *\b[0-9a-f]{12,20}\b")]
    private static partial Regex Ids();

    [GeneratedRegex(@"(?<=ETCD_INITIAL_CLUSTER="")[^""]+|(?<=""members"":\[).*(?=\]\}$)", RegexOptions.Multiline)]
    private static partial Regex Lists();
}
