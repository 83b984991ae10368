using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Host.Tls;
using Netcd.SharedSource.X509;
using Netcd.TestKit;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Fuzzing;
using Netcd.TestKit.Processes;
using Netcd.Tls;
using Netcd.Transport.Outbound;

namespace Netcd.Tests.Tls.Chains;

/// <summary>Compares the verdicts on generated chains with those of a real etcd 3.5.</summary>
[Trait("Tier", "Integration")]
public sealed class ChainVerdictTests : IDisposable
{
    private const int ChainsPerServer = 50;

    private readonly CertificateFolder _tls = new();
    private readonly List<string> _differences = [];
    private int _files;

    public void Dispose() => _tls.Dispose();

    [Fact]
    public async Task A_port_accepts_each_valid_chain_and_no_wrong_one_as_etcd_does()
    {
        Assert.All(await JudgeAsync(SaveEach(ChainShapes.Valid)), static one => Assert.Equal(new(one.Name, true, true, true), one));
        Assert.All(await JudgeAsync(SaveEach(ChainShapes.Wrong)), static one => Assert.Equal(new(one.Name, false, false, false), one));
    }

    [Fact]
    public async Task Harmless_chains_that_only_OpenSSL_accepts_stay_accepted() => Assert.All(
        await JudgeAsync(SaveEach(ChainShapes.Tolerated)),
        static one => Assert.Equal(new(one.Name, Etcd: false, Port: true, Search: false), one));

    [Fact]
    public async Task Drawn_combinations_get_the_verdict_of_etcd()
    {
        var random = new SeededRandom((ulong)FuzzSeed.Value);
        var (valid, wrong) = (ChainShapes.Valid.ToArray(), ChainShapes.Wrong.ToArray());
        var drawn = Enumerable.Range(0, LongRun.Inputs(inFull: 500, inLongRun: 5000))
            .Select(_ => Save(random.Pick(valid), random.Pick(valid), random.Pick(random.OneIn(3) ? valid : wrong)))
            .Where(static chain => !IsWithheldFromEtcd(chain) && !HasPermittedSubject(chain));
        foreach (var chains in drawn.Chunk(ChainsPerServer))
        {
            _differences.AddRange(
                from one in await JudgeAsync(chains) where one.Port != one.Etcd || one.Search != one.Etcd select $"{one}");
        }

        Assert.True(_differences.Count == 0, $"{FuzzSeed.Replay}\n{string.Join('\n', _differences)}");
    }

    /// <summary>An etcd presents each chain, since it reads its files for each handshake. It also verifies what netcd sends.</summary>
    [Fact]
    public async Task A_dialing_member_and_both_clients_accept_and_present_each_valid_chain_and_accept_no_wrong_one()
    {
        var (valid, wrong) = (SaveEach(ChainShapes.Valid), SaveEach(ChainShapes.Wrong));
        var presented = _tls.Child("presented.pem");
        File.Copy(valid[0].File, presented);
        using var etcd = await StartEtcdAsync(ServerFlags(presented, presented, valid));
        var url = new Uri(etcd.Options.SecureClientUrl);
        foreach (var chain in valid.Concat(wrong))
        {
            File.Copy(chain.File, presented, overwrite: true);
            var isValid = valid.Contains(chain);
            var own = isValid ? chain.File : valid[0].File;
            var verdicts = (
                Member: await DialAsync(url, own, chain.CaFile), V2: await CallV2Async(url, own, chain.CaFile),
                V3: await CallV3Async(url, own, chain.CaFile));
            _differences.AddRange(verdicts == (isValid, isValid, isValid) ? [] : [$"{chain.Name}: {verdicts}"]);
        }

        Assert.True(_differences.Count == 0, string.Join('\n', _differences));
    }

    /// <summary>OpenSSL's client sends etcd no leaf with this signature. For a trusted leaf, that would look like a rejection.</summary>
    private static bool IsWithheldFromEtcd(SavedChain chain) =>
        chain.Name.Contains("RSA-PSS with SHA-1", StringComparison.Ordinal)
        && (chain.Name.Contains("the leaf is trusted", StringComparison.Ordinal)
            || chain.Name.Contains("a trusted leaf signs itself", StringComparison.Ordinal));

    /// <summary>No constraint applies to an empty subject, so these two shapes add up to a tolerated one.</summary>
    private static bool HasPermittedSubject(SavedChain chain) =>
        chain.Name.Contains("an empty subject", StringComparison.Ordinal)
        && chain.Name.Contains("a subject that is not permitted", StringComparison.Ordinal);

    private static async Task<bool> DialAsync(Uri url, string own, string caFile)
    {
        var settings = TestSettings.FromFlags("--peer-cert-file", own, "--peer-key-file", own, "--peer-trusted-ca-file", caFile).PeerTls;
        var files = new TlsFileReloader(settings, TimeProvider.System, NullLogger.Instance);
        using var http = new PeerHttp(Poll.Deadline, TimeProvider.System, new PeerTls(files, TimeProvider.System));
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(url, "/version"));
        return await Record.ExceptionAsync(() => http.SendAsync(request, CancellationToken.None)) is null;
    }

    private static async Task<bool> CallV2Async(Uri url, string own, string caFile)
    {
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = [url],
            Authorities = Read(caFile),
            Certificate = X509Certificate2.CreateFromPemFile(own),
            Intermediates = [.. Read(own).Skip(1)],
            ConnectTimeout = Poll.Deadline,
            RequestTimeout = Poll.Deadline,
        });
        return await Record.ExceptionAsync(() => client.Statistics.GetVersionAsync()) is null;
    }

    private static async Task<bool> CallV3Async(Uri url, string own, string caFile)
    {
        var refused = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var client = new NetcdV3Client(new NetcdV3ClientOptions
        {
            Endpoints = [url],
            Authorities = Read(caFile),
            Certificate = X509Certificate2.CreateFromPemFile(own),
            Intermediates = [.. Read(own).Skip(1)],
            ConnectTimeout = Poll.Deadline,
            RequestTimeout = Poll.Deadline,
            OnTransientFailure = _ => refused.TrySetResult(),
        });
        var call = client.GetStringAsync("key");
        await Task.WhenAny(call, refused.Task);
        return call.IsCompletedSuccessfully;
    }

    private static X509Certificate2Collection Read(string file) => CertificateFile.Read("test", file);

    private static bool Search(SavedChain chain)
    {
        var sent = Read(chain.File);
        var search = new PathSearch(
            Read(chain.CaFile), [.. sent.Skip(1)], CertificateChecks.ClientUse, DateTimeOffset.UtcNow, CertificateVerifier.VerifyEd25519);
        return search.Run(sent[0]).Problem is null;
    }

    private static async Task<bool[]> PresentAsync(int? port, SavedChain[] chains)
    {
        var script = ServerProgram.InRepository("tests/Netcd.Tests/Tls/Chains/present_chains.py");
        var result = await ChildProcess.RunAsync(
            Installed.Find("python3"), [script, $"{port}", .. chains.Select(static chain => chain.File)], new Dictionary<string, string>());
        Assert.True(result.Status == 0, result.Errors);
        return [.. result.Output.Split('\n').Select(static line => line == "served")];
    }

    private async Task<Verdicts[]> JudgeAsync(SavedChain[] chains)
    {
        var flags = ServerFlags(_tls.Good.CertFile, _tls.Good.KeyFile, chains);
        using var etcd = await StartEtcdAsync(flags);
        await using var netcd = await TlsHost.StartAsync(TestSettings.FromFlags(flags).ClientTls);
        var (theirs, ours) = (await PresentAsync(etcd.Options.SecureClientPort, chains), await PresentAsync(netcd.SecurePort, chains));
        return [.. chains.Select((chain, at) => new Verdicts(chain.Name, theirs[at], ours[at], Search(chain)))];
    }

    private Task<ServerProcess> StartEtcdAsync(string[] flags) => ServerProcess.StartAsync(
        ServerProgram.Etcd35,
        new ServerOptions { DataDir = _tls.Child($"{_files++}"), SecureClientPort = FreePorts.Take(), Extra = flags });

    private string[] ServerFlags(string certFile, string keyFile, SavedChain[] chains) =>
    [
        "--cert-file", certFile, "--key-file", keyFile, "--client-cert-auth",
        "--trusted-ca-file", Write(chains.Select(static chain => File.ReadAllText(chain.CaFile))),
    ];

    private SavedChain[] SaveEach(Dictionary<string, Action<ChainDraft>> shapes) => [.. shapes.Select(shape => Save(shape))];

    private SavedChain Save(params KeyValuePair<string, Action<ChainDraft>>[] shapes)
    {
        var chain = new ChainDraft($"{_files}");
        Array.ForEach(shapes, shape => shape.Value(chain));
        return new SavedChain(
            string.Join(" + ", shapes.Select(static shape => shape.Key)),
            Write([chain.Leaf.Pem, .. chain.Sent.Select(static one => one.Pem), chain.Leaf.KeyPem]),
            Write(chain.Trusted.Select(static one => one.Pem)));
    }

    private string Write(IEnumerable<string> blocks)
    {
        var file = _tls.Child($"{_files++}.pem");
        File.WriteAllText(file, string.Concat(blocks));
        return file;
    }

    private sealed record SavedChain(string Name, string File, string CaFile);

    /// <summary>Whether etcd's port, netcd's port and the search alone accept a chain.</summary>
    private sealed record Verdicts(string Name, bool Etcd, bool Port, bool Search);
}
