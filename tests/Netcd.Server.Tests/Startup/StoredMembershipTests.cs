using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Server.Startup;
using Netcd.TestKit.Fixtures;

namespace Netcd.Server.Tests.Startup;

public sealed class StoredMembershipTests
{
    [Theory]
    [InlineData("etcd-2.3.8-single")]
    [InlineData("etcd-3.4.23-v3-kill9")]
    [InlineData("etcd-3.5.30-v3-restored")]
    [InlineData("etcd-3.6.4-v3-kill9")]
    [InlineData("etcd-3.7.1-v3")]
    [InlineData("netcd-b245ae1-v3")]
    public void A_directory_of_any_release_names_its_own_peer_URL(string name)
    {
        using var fixture = EtcdFixture.Unpack(name);

        var stored = StoredMembership.Read(new PhysicalFileSystem(), new DataDirectoryOptions { Path = fixture.DataDirectories[0] });

        Assert.StartsWith("http://", stored.Self?.PeerUrls[0], StringComparison.Ordinal);
    }
}
