using Netcd.Raft.Log;
using Netcd.Server.Entries;
using Netcd.Server.Startup;
using Netcd.Store.V2;

namespace Netcd.Server.Tests.Startup;

public class ClusterVersionEntryTests
{
    [Theory]
    [InlineData("/0/version", "3.4.0", true)]
    [InlineData("/0/version", "3.0.0", true)]
    [InlineData("/0/version", "2.3.0", false)]
    [InlineData("/1/version", "3.4.0", false)] // A client key.
    [InlineData("/0/version/x", "3.4.0", false)]
    public void Only_version_3_in_the_cluster_version_key_indicates_etcd_3(string path, string version, bool isOfEtcd3) =>
        Assert.Equal(isOfEtcd3, ClusterVersionEntry.SetsVersion3(EntryOf(V2CommandCodec.Encode(new V2Command
        {
            Method = V2Method.Put,
            Path = KeyPath.Parse(path),
            Value = System.Text.Encoding.UTF8.GetBytes(version),
        }))));

    [Fact]
    public void A_client_value_that_contains_the_version_path_is_ignored() =>
        Assert.False(ClusterVersionEntry.SetsVersion3(EntryOf(V2CommandCodec.Encode(new V2Command
        {
            Method = V2Method.Put,
            Path = KeyPath.Parse("/1/k"),
            Value = "/0/version 3.4.0"u8.ToArray(),
        }))));

    [Fact]
    public void A_malformed_entry_is_left_to_the_applier() =>
        Assert.False(ClusterVersionEntry.SetsVersion3(EntryOf([0x12, 0x7f, .. "/0/version"u8])));

    private static Entry EntryOf(byte[] data) =>
        new() { Type = EntryType.Normal, Id = new EntryId(Term: 1, Index: 1), Data = data };
}
