using System.Security.Cryptography.X509Certificates;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Certificates;

/// <summary>Runs the <c>cert</c> commands on a temporary directory, and reads what they wrote.</summary>
internal sealed class CertWorkspace : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public string Parent => _directory.Path;

    public string PathOf(string file) => Path.Combine(Parent, "certs", file);

    public Task<CtlResult> TryAsync(params string[] arguments) =>
        Netcdctl.RunAsync("netcdctl", ["cert", .. arguments, "--dir", PathOf("")], input: "");

    public async Task<CtlResult> RunAsync(params string[] arguments)
    {
        var result = await TryAsync(arguments);
        Assert.True(result.ExitCode == 0, result.ToString());
        return result;
    }

    /// <summary>Runs a command that must fail for a reason, and change nothing.</summary>
    public async Task AssertRefusedAsync(string reason, params string[] arguments)
    {
        var before = ReadAll();
        var result = await TryAsync(arguments);
        Assert.Contains(reason, result.Errors, StringComparison.Ordinal);
        Assert.Equal(1, result.ExitCode);
        Assert.Equal(before, ReadAll());
    }

    public string Read(string file) => File.ReadAllText(PathOf(file));

    public SortedDictionary<string, string> ReadAll() => new(
        Directory.GetFiles(Parent, "*", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetRelativePath(PathOf(""), file), File.ReadAllText),
        StringComparer.Ordinal);

    public X509Certificate2 Certificate(string file) => X509Certificate2.CreateFromPem(Read(file));

    public string HostsOf(string file)
    {
        var names = Certificate(file).Extensions.OfType<X509SubjectAlternativeNameExtension>().Single();
        return string.Join(' ', names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => $"{address}")));
    }

    public bool IsTrusted(string file, string caFile)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(Read(caFile));
        return chain.Build(Certificate(file));
    }

    public void Dispose() => _directory.Dispose();
}
