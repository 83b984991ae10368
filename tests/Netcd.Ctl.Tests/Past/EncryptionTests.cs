using System.Text;
using Netcd.Ctl.Tests.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Past;

/// <summary>One Secret, which OpenSSL and libsodium have encrypted with each provider. Its value is "hunter".</summary>
[Trait("Tier", "Integration")]
public sealed class EncryptionTests : IAsyncLifetime
{
    private const string Key = "AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    private const string Db = "secrets/prod/db";
    private const string Hunter = "aHVudGVy";

    private static readonly Dictionary<string, string> Texts = new()
    {
        ["aescbc"] = "AAAAAAAAAAAAAAAAAAAAAE46alQEolOEPqBtGfLPbYJTnV+EVEmsuA6f61P8AtUv91bxUf46rSQg4csiMnpowZ/mlKRljG+0I0j3aBYiUlIEw28mBpa/"
            + "y1arHedOdU6k",
        ["aesgcm"] = "AAAAAAAAAAAAAAAAdZ7Urtx65s97wcZbOhaz7+NhenFD6A5LoqSR0KCcLzM6fcqeR5fMZ1eiBZTj9BIzhSUlhw0QZJ8rlF4EcEIvrL8aWk3HqHKfroYp"
            + "6NXhY9EQgA9wF/uB44A=",
        ["secretbox"] = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAzaspWWvUfQ8DJLNM3aYAvTEskTHx/NpBLz0dYQd8nKTVFljSLI9GKEk5ad5Zqq1XoSb/L/sN23nmA5VyS+"
            + "OpQuHAhPjerkr5gampNvKwiUGOqyPRZ0z6k8Q=",
    };

    private readonly TestRegistry _cluster = new();

    private string Config => $"{_cluster.SnapshotFile}.yaml";

    public async ValueTask InitializeAsync()
    {
        await _cluster.StartAsync(SourceKind.Cluster);
        await _cluster.PutJsonAsync("namespaces/kube-system", "v1 Namespace");
        await WriteConfigAsync(Key);
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Each_provider_is_decrypted_and_masked_and_a_new_key_is_no_difference()
    {
        var first = $"{await PutAsync("aescbc")}";
        foreach (var provider in Texts.Keys)
        {
            var revision = await PutAsync(provider);

            Assert.Contains($"a: {Hunter}", await RunAsync(0, "get --namespace prod --only secret/db"), StringComparison.Ordinal);
            Assert.Contains("a: '***'", await RunAsync(0, "get --namespace prod --only secrets"), StringComparison.Ordinal);
            Assert.Contains(
                "No difference", await RunAsync(0, $"diff --namespace prod --revision {first} --exit-code"), StringComparison.Ordinal);
            await RunAsync(0, $"undo --namespace prod --only secret/db --revision {first}");
            await RunAsync(0, $"undo /registry/{Db} --exact --revision {first}");
            Assert.Equal(revision, (await _cluster.ListAsync())[Db].ModRevision);
        }

        foreach (var line in (string[])["get -A -w json", "get -A --decode=false", "export -A", "archive changes -A --diff -o json"])
        {
            Assert.DoesNotContain(Hunter, await RunAsync(0, line), StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task Undo_shows_the_decrypted_object_and_writes_the_stored_bytes()
    {
        var undo = $"undo --namespace prod --only secret/db --revision {await PutAsync("aesgcm")}";
        await _cluster.PutBytesAsync("secrets/test/other", "k8s:enc:aesgcm:v1:one:"u8.ToArray()); // The API server still has the key.
        var stored = (await _cluster.ListAsync())[Db].Value;
        await _cluster.PutBytesAsync(Db, """{"apiVersion":"v1","kind":"Secret","metadata":{},"data":{"a":"bmV3"}}"""u8.ToArray());

        Assert.Contains("+  a: '*** (after)'", await RunAsync(0, $"{undo} --dry-run"), StringComparison.Ordinal);
        await RunAsync(0, undo);

        Assert.Equal(stored, (await _cluster.ListAsync())[Db].Value);
    }

    [Fact]
    public async Task What_cannot_be_decrypted_is_named()
    {
        await _cluster.PutBytesAsync("secrets/prod/kms", "k8s:enc:kms:v2:vault:1"u8.ToArray());
        await _cluster.PutBytesAsync("secrets/prod/old", "k8s:enc:aescbc:v1:retired:1"u8.ToArray());
        await WriteConfigAsync(Convert.ToBase64String(new byte[32]));
        foreach (var provider in Texts.Keys)
        {
            await PutAsync(provider);

            Assert.Matches(
                $"key {provider}:v1:one does not decrypt.*\n.*kms:v2:vault. netcdctl does not support KMS.\n"
                    + ".*lacks the key aescbc:v1:retired",
                await RunAsync(0, "get --namespace prod --only secrets"));
        }

        Assert.Contains("cannot be applied to secrets/db in prod", await RunAsync(1, "get -A -l app=web"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_file_is_named_without_its_keys()
    {
        foreach (var (secret, reason) in new[] { (Key[4..], "key in line 6 is no Base64"), ($"[{Key}", "neither YAML nor JSON") })
        {
            await WriteConfigAsync(secret);
            var refusal = await RunAsync(1, "get -A");

            Assert.Contains(reason, refusal, StringComparison.Ordinal);
            Assert.DoesNotContain(Key[4..20], refusal, StringComparison.Ordinal);
        }
    }

    private Task<long> PutAsync(string provider) => _cluster.PutBytesAsync(
        Db, [.. Encoding.ASCII.GetBytes($"k8s:enc:{provider}:v1:one:"), .. Convert.FromBase64String(Texts[provider])]);

    /// <summary>As an editor on Windows saves it.</summary>
    private Task WriteConfigAsync(string secret) => File.WriteAllTextAsync(
        Config,
        "kind: EncryptionConfiguration\r\nresources:\r\n- resources: [secrets]\r\n  providers:\r\n  - identity: {}\r\n"
            + string.Concat(Texts.Keys.Select(provider => $"  - {provider}: {{keys: [{{name: one, secret: {secret}}}]}}\r\n")),
        Encoding.UTF8);

    private async Task<string> RunAsync(int exitCode, string line)
    {
        var result = await Netcdctl.RunAsync(
            "netcdctl", ["--endpoints", _cluster.Member.Url, .. Netcdctl.TimeoutFlags, .. line.Split(' ')], input: "",
            new Dictionary<string, string> { ["NETCDCTL_ENCRYPTION_PROVIDER_CONFIG"] = Config });
        Assert.True(result.ExitCode == exitCode, result.ToString());
        return result.Errors + result.Output;
    }
}
