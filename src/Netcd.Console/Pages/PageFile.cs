using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Console.Pages;

/// <summary>One file of the page, in the two forms in which it is sent. Immutable.</summary>
internal sealed class PageFile
{
    private PageFile(string type, byte[] plain)
    {
        Type = Encoding.ASCII.GetBytes(type);
        Plain = plain;
        Compressed = Compress(plain);
        Tag = Encoding.ASCII.GetBytes($"W/\"{Convert.ToHexStringLower(SHA256.HashData(plain).AsSpan(0, 12))}\"");
    }

    /// <summary>The Content-Type.</summary>
    public byte[] Type { get; }

    public byte[] Plain { get; }

    /// <summary>The content, compressed with gzip.</summary>
    public byte[] Compressed { get; }

    /// <summary>The ETag: weak, for it stands for both forms.</summary>
    public byte[] Tag { get; }

    public static PageFile Read(string name, Stream content)
    {
        using var bytes = new MemoryStream();
        content.CopyTo(bytes);
        return new PageFile(TypeOf(name), bytes.ToArray());
    }

    private static string TypeOf(string name) => Path.GetExtension(name) switch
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
