using System.Security.Cryptography;
using Netcd.Server.Admission;

namespace Netcd.Server.Tests.Auth;

public sealed class DigestKeyTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(55)]
    [InlineData(64)]
    [InlineData(1000)]
    public void The_digest_is_the_SHA256_of_key_and_text(int length)
    {
        var key = Enumerable.Range(0, 32).Select(i => (byte)(i * 7)).ToArray();
        var text = Enumerable.Range(0, length).Select(i => (byte)i).ToArray();
        var expected = SHA256.HashData([.. key, .. text]);
        var digestKey = new DigestKey(key);

        for (var i = 0; i < 2; i++)
        {
            Assert.Equal(expected, Digest(digestKey, text));
        }
    }

    [Fact]
    public void Two_keys_give_different_digests_for_the_same_text() =>
        Assert.NotEqual(Digest(new DigestKey(), "pw"u8), Digest(new DigestKey(), "pw"u8));

    [Fact]
    public void Each_name_derives_its_own_stable_key()
    {
        var key = new DigestKey();

        Assert.Equal(Digest(key.DeriveFor("ab"u8), "c"u8), Digest(key.DeriveFor("ab"u8), "c"u8));
        Assert.NotEqual(Digest(key.DeriveFor("ab"u8), "c"u8), Digest(key.DeriveFor("a"u8), "bc"u8));
    }

    private static byte[] Digest(DigestKey key, ReadOnlySpan<byte> text)
    {
        var digest = new byte[SHA256.HashSizeInBytes];
        key.ComputeDigest(text, digest);
        return digest;
    }
}
