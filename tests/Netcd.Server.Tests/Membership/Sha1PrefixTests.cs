using System.Buffers.Binary;
using System.Security.Cryptography;
using Netcd.Server.Cluster;

namespace Netcd.Server.Tests.Membership;

public sealed class Sha1PrefixTests
{
    [Fact]
    public void It_matches_the_first_8_bytes_of_SHA_1_for_any_input_length()
    {
        var random = new Random(Seed: 1);
        for (var length = 0; length <= 200; length++) // Crosses several block boundaries and padding boundaries.
        {
            var text = new byte[length];
            random.NextBytes(text);
#pragma warning disable CA5350 // The IDs must be those of etcd.
            var expected = BinaryPrimitives.ReadUInt64BigEndian(SHA1.HashData(text));
#pragma warning restore CA5350
            Assert.Equal(expected, Sha1Prefix.Compute(text));
        }
    }
}
