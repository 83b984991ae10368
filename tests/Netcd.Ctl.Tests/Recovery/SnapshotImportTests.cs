using System.Text;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests that <c>import --snap</c> writes the keys of a snapshot from any etcd version to a cluster.</summary>
[Trait("Tier", "Integration")]
public sealed class SnapshotImportTests
{
    private const string Store =
        """
        {"Root":{"Path":"/","CreatedIndex":0,"ModifiedIndex":0,"ExpireTime":"0001-01-01T00:00:00Z","Value":"","Children":{
          "a":{"Path":"/a","CreatedIndex":0,"ModifiedIndex":0,"ExpireTime":"0001-01-01T00:00:00Z","Value":"","Children":{
            "b":{"Path":"/a/b","CreatedIndex":1,"ModifiedIndex":1,"ExpireTime":"0001-01-01T00:00:00Z","Value":"one","Children":null},
            "t":{"Path":"/a/t","CreatedIndex":1,"ModifiedIndex":1,"ExpireTime":"2015-01-01T00:00:00Z","Value":"short","Children":null}}},
          "_h":{"Path":"/_h","CreatedIndex":2,"ModifiedIndex":2,"ExpireTime":"0001-01-01T00:00:00Z","Value":"hidden","Children":null}}},
        "CurrentIndex":2,"CurrentVersion":2}
        """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Keys_of_etcd_0_4_are_imported(bool isFramed)
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Child("old.ss");
        var frame = $"0badf00d\n{{\"state\":\"{Convert.ToBase64String(Encoding.UTF8.GetBytes(Store))}\",\"lastIndex\":2}}";
        await File.WriteAllTextAsync(file, isFramed ? frame : Store);
        using var server = await StartAsync(directory);
        var url = server.Options.ClientUrl;

        var imported = await Netcdctl.RunAsync(["--endpoints", url, "import", "--snap", file, "--hidden", "/_h", "-c", "2"], "");

        Assert.True(imported.ExitCode == 0, imported.ToString());
        Assert.Equal($"starting to import snapshot {file} with 2 clients\nfinished importing 3 keys\n", imported.Output);
        Assert.Equal("one\n", (await Netcdctl.RunAsync(["--endpoints", url, "get", "/a/b"], "")).Output);
        Assert.Equal("hidden\n", (await Netcdctl.RunAsync(["--endpoints", url, "get", "/_h"], "")).Output);
        Assert.Matches("\"ttl\":(300|29[0-9])", (await server.GetAsync("/v2/keys/a/t")).Body);
    }

    [Fact]
    public async Task Keys_of_a_data_directory_are_imported_without_the_internal_prefix()
    {
        using var directory = new TemporaryDirectory();
        using var fixture = EtcdFixture.Unpack("etcd-2.3.8-single");
        var file = Directory.GetFiles(Path.Combine(fixture.DataDirectories[0], "member", "snap")).Order(StringComparer.Ordinal).Last();
        using var server = await StartAsync(directory);

        var imported = await Netcdctl.RunAsync(["--endpoints", server.Options.ClientUrl, "import", "--snap", file], "");

        Assert.True(imported.ExitCode == 0, imported.ToString());
        Assert.DoesNotContain("\"key\":\"/1\"", (await server.GetAsync("/v2/keys/")).Body, StringComparison.Ordinal);
        Assert.Contains("\"nodes\":[", (await server.GetAsync("/v2/keys/")).Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_snapshot_file_is_reported()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Child("text");
        await File.WriteAllTextAsync(file, "this is no snapshot");

        foreach (var wrong in new[] { file, directory.Child("none") })
        {
            var refused = await Netcdctl.RunAsync(["import", "--snap", wrong], "");
            Assert.Equal(1, refused.ExitCode);
            Assert.StartsWith($"cannot read snapshot file {wrong}\n", refused.Errors, StringComparison.Ordinal);
        }
    }

    private static Task<ServerProcess> StartAsync(TemporaryDirectory directory) => ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(SnapshotImportTests).Assembly), new ServerOptions { DataDir = directory.Child("data") });
}
