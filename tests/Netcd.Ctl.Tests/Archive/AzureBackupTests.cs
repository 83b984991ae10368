using Azure.Storage.Sas;
using Netcd.AzureBlobs;
using Netcd.Ctl.Tests.Differential;
using Netcd.Disk.Objects;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.Archive;

/// <remarks>Within this process, every store has a key or a signature: an identity is tested only on <see cref="EntraMock"/>.</remarks>
[Trait("Tier", "Integration")]
public sealed class AzureBackupTests(AzuriteFixture azurite) : IClassFixture<AzuriteFixture>, IDisposable
{
    private const string Url = $"azblob://{AzuriteFixture.Container}";

    private readonly TemporaryDirectory _directory = new();

    private Dictionary<string, string> WithKey => new()
    {
        ["AZURE_STORAGE_SERVICE_ENDPOINT"] = azurite.Endpoint,
        ["AZURE_STORAGE_ACCOUNT"] = AzuriteFixture.Account,
        ["AZURE_STORAGE_KEY"] = $"{AzuriteFixture.Key}\r\n",
    };

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("key")]
    [InlineData("string")]
    [InlineData("signature")]
    public void Objects_are_created_once_listed_in_order_and_deleted(string source)
    {
        var signature = azurite.Client.GenerateSasUri(BlobContainerSasPermissions.All, DateTimeOffset.UtcNow.AddHours(1)).Query;
        using var store = Open($"{Url}/{source} a&b/", source switch
        {
            "key" => WithKey,
            "string" => new() { ["AZURE_STORAGE_CONNECTION_STRING"] = azurite.ConnectionString },
            _ => new() { ["AZURE_STORAGE_SERVICE_ENDPOINT"] = azurite.Endpoint, ["AZURE_STORAGE_SAS_TOKEN"] = $"\"{signature}\"" },
        });
        string[] names = [.. Enumerable.Range(0, 8).Select(static number => $"log/chain/{number}")];
        Assert.Empty(store.List("log/", after: ""));
        Assert.All(names.Reverse().Append("logs/other"), name => Assert.True(store.TryCreate(name, new[] { (byte)name[^1] })));

        Assert.False(store.TryCreate(names[0], "other"u8.ToArray()));
        Assert.Equal("0"u8.ToArray(), store.Read(names[0]));
        Assert.Equal(names.Select(static name => new ListedObject(name, Bytes: 1)), store.Scan("log/", after: ""));
        store.Delete(names[7]);
        store.Delete(names[7]);
        Assert.Null(store.Read(names[7]));
        Assert.Equal(names[3..7], store.List("log/chain/", after: names[2]));
    }

    [Theory]
    [InlineData("azblob://other", "AZURE_STORAGE_ACCOUNT", AzuriteFixture.Account, "404 ContainerNotFound")]
    [InlineData(Url, "AZURE_STORAGE_KEY", "c2VjcmV0", "403 Auth")]
    [InlineData(Url, "AZURE_STORAGE_KEY", "c2VjcmV0!", "in Base64")]
    [InlineData(Url, "AZURE_STORAGE_CONNECTION_STRING", "c2VjcmV0", "is malformed")]
    [InlineData(Url, "AZURE_STORAGE_SERVICE_ENDPOINT", "http://127.0.0.1/?sig=c2VjcmV0", "without a query")]
    public void A_refusal_is_named_without_a_secret_and_not_taken_for_a_missing_object(string url, string name, string value, string text)
    {
        var failure = Assert.Throws<IOException>(() =>
        {
            using var store = Open(url, new(WithKey) { [name] = value });
            store.Read("a");
        });

        Assert.Contains(text, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("c2VjcmV0", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_keeps_a_backup_that_puts_a_deleted_key_back()
    {
        var variables = new Dictionary<string, string> { ["AZURE_STORAGE_CONNECTION_STRING"] = azurite.ConnectionString };
        string[] backup = ["--backup-url", $"{Url}/prod"];
        using var member = new TestMember(await ServerProcess.StartAsync(
            ServerProgram.Netcd(typeof(AzureBackupTests).Assembly),
            new ServerOptions { DataDir = _directory.Child("data"), Extra = backup, Environment = variables }));
        await WaitForAsync("1 base");
        await member.PutAsync("key", "precious");
        await member.DeleteAsync("key");
        await WaitForAsync("(revision 3,");

        Assert.Equal(0, (await RunAsync("archive", "verify")).ExitCode);
        Assert.Equal(0, (await RunAsync("--endpoints", member.Url, "undo", "key", "--revision", "2")).ExitCode);
        Assert.Equal("key=precious", await member.ListAsync(""));

        Task<CtlResult> RunAsync(params string[] arguments) =>
            Netcdctl.RunAsync("netcdctl", [.. Netcdctl.TimeoutFlags, .. arguments, .. backup], input: "", variables);

        Task WaitForAsync(string listed) => Poll.UntilAsync(
            $"the backup has {listed}",
            async () => (await RunAsync("archive", "list")).Output.Contains(listed, StringComparison.Ordinal) ? listed : null, () => "");
    }

    /// <summary>Runs the program itself: the SDK reads its process's variables.</summary>
    [Theory]
    [InlineData("client_assertion", "AZURE_FEDERATED_TOKEN_FILE")]
    [InlineData("client_secret", "AZURE_CLIENT_SECRET")]
    [InlineData("X-IDENTITY-HEADER", "IDENTITY_HEADER")]
    public async Task Every_identity_gives_a_token(string token, string variable)
    {
        using var entra = new EntraMock();
        File.WriteAllText(_directory.Child("token"), EntraMock.Proof);
        var variables = new Dictionary<string, string>(entra.Variables)
        {
            ["AZURE_TENANT_ID"] = "11111111-1111-1111-1111-111111111111",
            ["AZURE_CLIENT_ID"] = "22222222-2222-2222-2222-222222222222",
            ["HOME"] = _directory.Path,
            [variable] = variable.EndsWith("FILE", StringComparison.Ordinal) ? _directory.Child("token") : EntraMock.Proof,
        };

        var result = await ChildProcess.RunAsync(
            ServerProgram.Netcdctl(typeof(AzureBackupTests).Assembly), ["archive", "list", "--backup-url", Url], variables);

        Assert.True(result.Errors.Contains("there is no backup at", StringComparison.Ordinal), result.Errors);
        Assert.Equal($"Authorization: Bearer {token}", entra.LastAuthorization);
    }

    private static IObjectStore Open(string url, Dictionary<string, string> variables) =>
        ObjectStores.Open(url, container => new AzureObjectStore(container, name => variables.GetValueOrDefault(name, "")));
}
