using System.Text.Json;
using Netcd.Disk;
using Netcd.Disk.Files;

namespace Netcd.Proxying;

/// <summary>
/// Persists a proxy's peer URLs across restarts, in etcd's file <c>proxy/cluster</c> in the data directory. If the <c>proxy</c>
/// directory exists, the server runs as a proxy regardless of the flags.
/// </summary>
internal sealed class ProxyClusterFile(string dataDir, IFileSystem files)
{
    private const string DirectoryName = "proxy";
    private const string FileName = "cluster";
    private const string Field = "PeerURLs";
    private const int BytesMax = 1024 * 1024;

    private readonly string _directory = Path.Combine(dataDir, DirectoryName);

    public string FilePath => Path.Combine(_directory, FileName);

    /// <summary>Whether a server with this data directory runs as a proxy. An existing directory keeps its mode.</summary>
    /// <param name="dataDir">The data directory, which need not exist.</param>
    /// <param name="isRequested">Whether proxy mode is requested, which decides for a new directory.</param>
    public static bool ShouldRunAsProxy(string dataDir, bool isRequested) =>
        !Directory.Exists(Path.Combine(dataDir, "member"))
        && (isRequested || Directory.Exists(Path.Combine(dataDir, DirectoryName)));

    /// <summary>Whether the file exists, which means that the proxy has found its cluster before.</summary>
    public static bool ExistsIn(string dataDir) => File.Exists(Path.Combine(dataDir, DirectoryName, FileName));

    /// <summary>Reads the peer URLs. Returns null if the file does not exist.</summary>
    /// <exception cref="IOException">The file cannot be read. The message says why and what to do.</exception>
    public IReadOnlyList<string>? Read()
    {
        if (!files.FileExists(FilePath))
        {
            return null;
        }

        using var file = files.Open(FilePath, FileOpenMode.Read);
        var bytes = new byte[Math.Min(file.Length, BytesMax)];
        file.Read(offset: 0, bytes);
        try
        {
            using var json = JsonDocument.Parse(bytes);
            string[] urls = [.. json.RootElement.GetProperty(Field).EnumerateArray().Select(url => url.GetString() ?? "")];
            return urls.Length > 0 ? urls : throw new FormatException("it lists no peer URL");
        }
        catch (Exception malformed) when (malformed is JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException)
        {
            throw new DataDirectoryException(
                FilePath, $"does not hold the peer URLs of a cluster: {malformed.Message.TrimEnd('.')}",
                "Delete the file: the proxy then begins with --initial-cluster again.");
        }
    }

    /// <summary>Replaces the file atomically, so that a crash leaves either the old or the new content.</summary>
    /// <exception cref="DiskFailedException">The file cannot be written.</exception>
    public void Write(IEnumerable<string> peerUrls)
    {
        files.CreateDirectory(dataDir);
        files.CreateDirectory(_directory);
        var temporary = FilePath + ".bak";
        using (var file = files.Open(temporary, FileOpenMode.CreatePrivate))
        {
            file.Write(offset: 0, Format(peerUrls));
            file.Sync();
        }

        files.Rename(temporary, FilePath);
        files.SyncDirectory(_directory);
    }

    private static byte[] Format(IEnumerable<string> peerUrls)
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text))
        {
            json.WriteStartObject();
            json.WriteStartArray(Field);
            foreach (var url in peerUrls)
            {
                json.WriteStringValue(url);
            }

            json.WriteEndArray();
            json.WriteEndObject();
        }

        return text.ToArray();
    }
}
