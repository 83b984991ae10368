using Google.Protobuf;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Undo.Kubernetes;

public sealed class StoredObjectTests
{
    [Theory]
    [InlineData("pods/prod/web", "pods in prod")]
    [InlineData("services/specs/prod/web", "services in prod")]
    [InlineData("services/endpoints/specs/prod", "endpoints in specs")]
    [InlineData("example.com/things/prod/a", "things.example.com in prod")]
    [InlineData("example.com/prod/a", "prod.example.com in ")]
    [InlineData("namespaces/prod", "namespaces in ")]
    [InlineData("tenant/pods/prod/web", null)]
    [InlineData("pods//web", null)]
    [InlineData("health", null)]
    public void A_key_names_its_resource_and_namespace(string path, string? expected) =>
        Assert.Equal(expected, ObjectKey.Parse(path) is { } key ? $"{key.Kind} in {key.Namespace}" : null);

    [Theory]
    [InlineData("30000-32767", "30000", 1)]
    [InlineData("30000-32767", "30009", 512)]
    [InlineData("30000-32767", "29999", 0)]
    [InlineData("30000-32767", "32768", 0)]
    [InlineData("192.0.2.0/24", "192.0.2.1", 1)]
    [InlineData("192.0.2.0/24", "198.51.100.1", 0)]
    [InlineData("2001:db8::/112", "2001:db8::a", 512)]
    [InlineData("192.0.2.0/24", "30000", 0)]
    public void A_port_or_address_has_the_bit_that_the_API_server_uses(string range, string value, int bit) =>
        Assert.Equal(bit, (int)new RangeAllocation(Parse(new Manifest((2, "range", range)).Encode("ranges", isJson: false))).BitOf(value));

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void Owners_can_be_removed_and_added_whatever_bytes_an_object_has(bool isJson, int seed)
    {
        var random = new Random(seed);
        var whole = Manifest.Of("a", "owner", spec: new((1, "replicas", 3), (2, "text", "ü"))).Encode("deployments", isJson);
        Assert.Equal(new OwnerReference("Thing", "owner", "owner", IsController: true), Assert.Single(Parse(whole).Owners));
        for (var round = 0; round < 2000; round++)
        {
            var bytes = whole[..(round % 4 == 0 ? random.Next(1, whole.Length) : whole.Length)];
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            var stored = Parse(bytes);

            var orphan = stored.WithOwnersOf(null);

            Assert.Equal((stored.Uid, 0), (orphan.Uid, orphan.Owners.Count));
            Assert.Equal(stored.Spec?.Encoded.ToArray(), orphan.Spec?.Encoded.ToArray());
            Assert.Equal(stored.Owners, orphan.WithOwnersOf(stored).Owners);
        }
    }

    private static StoredObject Parse(byte[] value) => new(new("things", "prod", "a"), new() { Value = ByteString.CopyFrom(value) });
}
