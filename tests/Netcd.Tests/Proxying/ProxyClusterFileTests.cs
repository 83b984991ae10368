using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Proxying;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Proxying;

/// <summary>Tests the file in which a proxy persists the cluster's peer URLs. It is the same file as that of etcd's proxy.</summary>
public sealed class ProxyClusterFileTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly ProxyClusterFile _file;

    public ProxyClusterFileTests() => _file = new ProxyClusterFile(_directory.Child("p"), new PhysicalFileSystem());

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void It_has_the_format_of_etcd_and_is_private_to_its_owner()
    {
        Assert.Null(_file.Read());

        _file.Write(["http://old:2380"]);
        _file.Write(["http://a:2380", "http://b:2380"]);

        Assert.Equal("""{"PeerURLs":["http://a:2380","http://b:2380"]}""", File.ReadAllText(_file.FilePath));
        Assert.Equal(["http://a:2380", "http://b:2380"], _file.Read());
        Assert.Equal(["cluster"], Directory.EnumerateFileSystemEntries(_directory.Child("p/proxy")).Select(Path.GetFileName));
        if (!OperatingSystem.IsWindows()) // Windows has no file modes.
        {
            const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            Assert.Equal(OwnerOnly, File.GetUnixFileMode(_file.FilePath));
            Assert.Equal(OwnerOnly | UnixFileMode.UserExecute, File.GetUnixFileMode(_directory.Child("p")));
        }
    }

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("""{"PeerURLs":[]}""")]
    [InlineData("""{"PeerURLs":[1]}""")]
    public void A_corrupt_file_is_reported_with_advice(string text)
    {
        _file.Write(["http://a:2380"]);
        File.WriteAllText(_file.FilePath, text);

        var failure = Assert.Throws<DataDirectoryException>(_file.Read);

        Assert.StartsWith(
            $"Data directory: {_file.FilePath} does not hold the peer URLs of a cluster: ", failure.Message, StringComparison.Ordinal);
        Assert.EndsWith(" Delete the file: the proxy then begins with --initial-cluster again.", failure.Message, StringComparison.Ordinal);
        File.Delete(failure.Path);
        Assert.Null(_file.Read());
    }

    [Theory]
    [InlineData("", false, false)]
    [InlineData("", true, true)]
    [InlineData("proxy", false, true)]
    [InlineData("member", true, false)]
    [InlineData("member proxy", true, false)] // The member then rejects this directory.
    public void A_directory_keeps_its_role(string content, bool isProxyRequested, bool isProxy)
    {
        foreach (var name in content.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            Directory.CreateDirectory(_directory.Child(name));
        }

        Assert.Equal(isProxy, ProxyClusterFile.ShouldRunAsProxy(_directory.Path, isProxyRequested));
    }
}
