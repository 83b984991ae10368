using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using Google.Protobuf;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;
using Netcd.Wire;

namespace Netcd.Ctl.Tests.Past;

/// <summary>The API server's compression, and Helm's releases.</summary>
public sealed class PackedValueTests
{
    private const string Release = """
        {"chart":{"metadata":{"name":"shop","version":"1.2.3"}},"config":{"db":{"password":"hunter"}},"manifest":"kind: A\nkey: hunter\n"}
        """;

    private static readonly byte[] Secret = TestObjects.Secret("db", "hunter");

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_frame_is_no_difference_and_hides_no_Secret_from_the_mask(byte algorithm)
    {
        var compared = ComparedValues.Of(Secret, Frame(algorithm, Secret), showsSecrets: true);

        Assert.Equal(compared.Before.ToText(), compared.After.ToText());
        Assert.True(SecretMask.IsNeeded(key: "", Frame(algorithm, Secret)));
    }

    [Fact]
    public void A_frame_that_cannot_be_unpacked_is_called_what_it_is()
    {
        Assert.Equal("compressed with the unknown algorithm 7", ProblemOf(Frame(algorithm: 7, Secret)));
        Assert.Equal("too large to show", ProblemOf(Frame(algorithm: 1, new byte[5_000_000])));
        Assert.Equal("damaged: invalid compression frame", ProblemOf(Frame(algorithm: 1, new byte[5_000_000], declared: 100)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Each_damage_of_a_frame_is_found(int seed)
    {
        var (random, frame) = (new Random(seed), Frame(algorithm: 1, Secret));
        for (var position = 4; position < frame.Length; position++)
        {
            byte[] damaged = [.. frame];
            damaged[position] ^= (byte)random.Next(1, 256);
            Assert.NotNull(ProblemOf(damaged));
            Assert.NotNull(ProblemOf(frame[..position]));
        }
    }

    [Theory]
    [InlineData("Secret")]
    [InlineData("ConfigMap")]
    public void A_Helm_release_shows_its_chart_values_and_manifest_and_counts_as_a_Secret(string kind)
    {
        var stored = Helm(kind, Release);

        var shown = ComparedValues.Of(before: default, stored, showsSecrets: true).After.ToText();
        var masked = ComparedValues.Of(before: default, stored, showsSecrets: false).After.ToText();

        Assert.EndsWith(
            "chart: shop-1.2.3\nmanifest: |\n  kind: A\n  key: hunter\nvalues:\n  db:\n    password: hunter\n", shown,
            StringComparison.Ordinal);
        Assert.Matches("(?s)\n  release: '\\*\\*\\*'\n.*\nchart: shop-1.2.3\nmanifest: '\\*\\*\\*'\nvalues:\n  db: '\\*\\*\\*'\n$", masked);
        Assert.True(SecretMask.IsNeeded(key: "", stored));
    }

    [Fact]
    public void A_release_that_differs_only_elsewhere_is_a_difference()
    {
        var compared = ComparedValues.Of(Helm("Secret", Release), Helm("Secret", $"{Release[..^1]},\"hooks\":[]}}"), showsSecrets: true);

        Assert.NotEqual(compared.Before.ToText(), compared.After.ToText());
    }

    [Theory]
    [InlineData(10, "damaged")]
    [InlineData(30_000_000, "too large to show")]
    public void A_release_that_cannot_be_unpacked_is_called_what_it_is(int blanks, string problem) => Assert.Equal(
        $"#   problem: {problem}", new EncodedValue(Helm("Secret", new(' ', blanks))).Decode(out _)!.DescribeRelease().Last());

    private static string? ProblemOf(byte[] value) => new EncodedValue(value).Decode(out var problem) is null ? problem : null;

    private static byte[] Frame(byte algorithm, byte[] plain, int? declared = null)
    {
        using var body = new MemoryStream();
        if (algorithm == 1)
        {
            using var length = new CodedOutputStream(body, leaveOpen: true);
            length.WriteLength(declared ?? plain.Length);
            length.Flush();
        }

        body.Write(algorithm == 1 ? Compress(plain, static stream => new DeflateStream(stream, CompressionLevel.Fastest)) : plain);
        byte[] frame = [.. "\0k8s"u8, algorithm, 0, 0, 0, 0, .. body.ToArray()];
        BinaryPrimitives.WriteUInt32LittleEndian(frame.AsSpan(5), Crc32C.Update(crc: 0, [.. frame[..5], .. frame[9..]]));
        return frame;
    }

    private static byte[] Helm(string kind, string release)
    {
        var text = Convert.ToBase64String(
            Compress(Encoding.UTF8.GetBytes(release), static stream => new GZipStream(stream, CompressionLevel.Fastest)));
        return Encoding.UTF8.GetBytes($$$"""
            {"apiVersion":"v1","kind":"{{{kind}}}","metadata":{"name":"sh.helm.release.v1.shop.v1"},"type":"helm.sh/release.v1",
            "data":{"release":"{{{(kind == "Secret" ? Convert.ToBase64String(Encoding.ASCII.GetBytes(text)) : text)}}}"}}
            """);
    }

    private static byte[] Compress(byte[] plain, Func<Stream, Stream> open)
    {
        var packed = new MemoryStream();
        using (var stream = open(packed))
        {
            stream.Write(plain);
        }

        return packed.ToArray();
    }
}
