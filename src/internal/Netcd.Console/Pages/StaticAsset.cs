using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Console.Pages;

/// <summary>A static file of the console, both uncompressed and gzipped. Immutable.</summary>
internal sealed class StaticAsset
{
    private StaticAsset(string type, byte[] plain)
    {
        ContentType = Encoding.ASCII.GetBytes(type);
        Plain = plain;
        Compressed = Compress(plain);
        ETag = Encoding.ASCII.GetBytes($"W/\"{Convert.ToHexStringLower(SHA256.HashData(plain).AsSpan(0, 12))}\"");
    }

    public byte[] ContentType { get; }

    public byte[] Plain { get; }

    /// <summary>The content, compressed with gzip.</summary>
    public byte[] Compressed { get; }

    /// <summary>A weak ETag, because it covers both encodings.</summary>
    public byte[] ETag { get; }

    public static StaticAsset Read(string name, Stream content)
    {
        using var bytes = new MemoryStream();
        content.CopyTo(bytes);
        return new StaticAsset(ContentTypeOf(name), bytes.ToArray());
    }

    private static string ContentTypeOf(string name) => Path.GetExtension(name) switch
    {
        ".html" => "text/html; charset=utf-8",
        ".css" => "text/css; charset=utf-8",
        ".js" or ".mjs" => "text/javascript; charset=utf-8",
        ".svg" => "image/svg+xml",
        var other => throw new NotSupportedException($"{name}: no Content-Type is known for {other}."),
    };

    private static byte[] Compress(byte[] plain)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Optimal))
        {
            gzip.Write(plain);
        }

        return bytes.ToArray();
    }
}
