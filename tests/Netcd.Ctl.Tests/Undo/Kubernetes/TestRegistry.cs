using System.Text.Json.Nodes;
using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tests.Differential;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

public enum SourceKind
{
    Backup,
    Snapshot,
    Cluster,
}

/// <summary>A real member with the keys of an API server, and the namespace prod. The tests play the controllers.</summary>
internal sealed class TestRegistry : IDisposable
{
    public const string Prefix = "/registry/";
    public const string Definitions = "apiextensions.k8s.io/customresourcedefinitions";

    private readonly TemporaryDirectory _directory = new();
    private SourceKind _source;

    public TestMember Member { get; private set; } = null!;

    public bool IsJson { get; set; }

    public string[] Backup => ["--backup-url", _directory.Child("backup")];

    public string SnapshotFile => _directory.Child("undo.db");

    public async Task StartAsync(SourceKind source, params string[] flags)
    {
        _source = source;
        Member = await TestMember.StartNetcdAsync(_directory.Child("data"), source == SourceKind.Backup ? [.. Backup, .. flags] : flags);
        await (source == SourceKind.Backup ? WaitForBackupAsync() : Task.CompletedTask);
        await PutAsync("namespaces/prod", Manifest.Of("prod"));
    }

    public async Task StartEtcdAsync(SourceKind source)
    {
        _source = source;
        Member = await TestMember.StartAsync(ServerProgram.Etcd35 with { Arguments = [] }, _directory.Child("data"));
        await PutAsync("namespaces/prod", Manifest.Of("prod"));
    }

    public Task<long> PutAsync(string key, Manifest value) =>
        PutBytesAsync(key, value.Encode(key, IsJson || key.Split('/')[0].Contains('.', StringComparison.Ordinal)));

    public async Task<long> PutBytesAsync(string key, byte[] value) => (await Member.V3.Keys.PutAsync(
        new PutRequest { Key = ByteString.CopyFromUtf8(Prefix + key), Value = ByteString.CopyFrom(value) })).Header.Revision;

    /// <summary>Stores an object as JSON. Its name and namespace come from the key, and its name is also its UID.</summary>
    /// <param name="key">Below <see cref="Prefix"/>, unless it begins with a slash.</param>
    /// <param name="type">Such as <c>batch/v1 Job</c>.</param>
    /// <param name="fields">The other fields, in JSON with single quotes. Those of <c>metadata</c> are added to the name.</param>
    public async Task<long> PutJsonAsync(string key, string type, string fields = "")
    {
        var path = key.StartsWith('/') ? key : Prefix + key;
        var name = ObjectKey.Parse(path[(path.IndexOf('/', startIndex: 1) + 1)..])!.Value;
        var tree = JsonNode.Parse($"{{{fields.Replace('\'', '"')}}}")!;
        (tree["apiVersion"], tree["kind"]) = (type.Split(' ')[0], type.Split(' ')[1]);
        var metadata = tree["metadata"] ??= new JsonObject();
        (metadata["name"], metadata["namespace"]) = (name.Name, name.Namespace);
        metadata["uid"] ??= name.Name;
        return (await Member.PutAsync(path, tree.ToJsonString())).Header.Revision;
    }

    public Task<long> DefineAsync(string plural, string version) => PutAsync(
        $"{Definitions}/{plural}.example.com", Manifest.Of(plural, spec: new((7, "versions[]", new Manifest((1, "name", version))))));

    public async Task DeleteAsync(params string[] keys)
    {
        foreach (var key in keys)
        {
            Assert.Equal(1, (await Member.DeleteAsync(Prefix + key)).Deleted);
        }
    }

    public async Task<Dictionary<string, KeyValue>> ListAsync() =>
        (await Member.RangeAsync(Prefix)).ToDictionary(static pair => pair.Key.ToStringUtf8()[Prefix.Length..]);

    /// <summary>The keys in prod, without that part.</summary>
    public async Task<string> ListProdAsync() => string.Join(' ', (await ListAsync()).Keys
        .Where(static key => key.Contains("/prod/", StringComparison.Ordinal))
        .Select(static key => key.Replace("/prod/", "/", StringComparison.Ordinal)));

    public async Task DeleteNamespaceAsync()
    {
        await PutAsync("namespaces/prod", Manifest.Of("prod", isTerminating: true));
        await DeleteAsync([.. (await ListAsync()).Keys.Where(static key => key.Contains("/prod/", StringComparison.Ordinal))]);
        await DeleteAsync("namespaces/prod");
    }

    public async Task SaveSnapshotAsync() => Check(await Member.RunAsync("snapshot", "save", SnapshotFile), exitCode: 0);

    public Task<string> UndoAsync(int exitCode, params string[] flags) =>
        RunAsync(exitCode, ["undo", "/registry", "--namespace", "prod", .. flags]);

    /// <summary>Runs a command on the source, once that has all writes. Returns standard error, and then standard output.</summary>
    public async Task<string> RunAsync(int exitCode, params string[] arguments)
    {
        await (_source switch
        {
            SourceKind.Backup => WaitForBackupAsync(),
            SourceKind.Snapshot => SaveSnapshotAsync(),
            _ => Task.CompletedTask,
        });
        string[] source = _source switch { SourceKind.Backup => Backup, SourceKind.Snapshot => ["--snapshot", SnapshotFile], _ => [] };
        return Check(await Member.RunAsync([.. arguments, .. source]), exitCode);
    }

    /// <summary>Runs the netcdctl commands of an output as they are printed. Each must succeed.</summary>
    public static async Task FollowAsync(string output)
    {
        var commands = output.Split('\n').Where(static line => line.StartsWith("  netcdctl ", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(commands);
        foreach (var words in commands.Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
        {
            Check(await Netcdctl.RunAsync("netcdctl", [.. Netcdctl.TimeoutFlags, .. words[1..]], input: ""), exitCode: 0);
        }
    }

    public void Dispose()
    {
        Member?.Dispose();
        _directory.Dispose();
    }

    private static string Check(CtlResult result, int exitCode)
    {
        Assert.True(result.ExitCode == exitCode, result.ToString());
        return result.Errors + result.Output;
    }

    private async Task WaitForBackupAsync()
    {
        var wanted = $"(revision {(await Member.V3.Keys.RangeAsync(new RangeRequest { Key = ByteString.CopyFrom(1) })).Header.Revision},";
        var listed = "";
        await Poll.UntilAsync(
            $"the backup has {wanted}",
            async () => (listed = (await Member.RunAsync(["archive", "list", .. Backup])).Output)
                .Contains(wanted, StringComparison.Ordinal) ? listed : null,
            () => listed);
    }
}
