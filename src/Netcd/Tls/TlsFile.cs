using System.Collections.Concurrent;
using Netcd.Flags;
using Netcd.SharedSource;
using Netcd.SharedSource.X509;

namespace Netcd.Tls;

/// <summary>Reads the file that a flag names. It may be a pipe from process substitution: <c>&lt;(vault read ...)</c>.</summary>
internal static class TlsFile
{
    /// <summary>Shares everything, so that a certificate renewal is never blocked.</summary>
    public const FileShare ShareMode = FileShare.ReadWrite | FileShare.Delete;

    private const int BytesMax = 4 << 20;

    /// <summary>Long enough to type a password for the program that writes to a pipe, and within systemd's start timeout of 90 s.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Caches the content of pipes, which can be read only once.</summary>
    private static readonly ConcurrentDictionary<string, byte[]> PipeCache = new(StringComparer.Ordinal);

    /// <summary>Whether the file was a pipe. Its content never changes, and reopening it could block forever.</summary>
    public static bool WasPipe(string file) => PipeCache.ContainsKey(file);

    /// <exception cref="TlsFileException">The file cannot be read. The reason uses Go's wording.</exception>
    public static byte[] Read(string flag, string file) => Read(flag, file, ReadTimeout);

    /// <exception cref="TlsFileException">The file cannot be read, or is no text.</exception>
    public static string ReadText(string flag, string file) => SavedText.Decode(Read(flag, file)) ?? throw NotText(flag, file);

    public static TlsFileException NotText(string flag, string file) => new(flag, file, "it is not UTF-8", "save it as UTF-8");

    /// <inheritdoc cref="Read(string, string)"/>
    public static IReadOnlyList<PemBlock> ReadBlocks(string flag, string file) => PemBlock.Read(Read(flag, file));

    /// <inheritdoc cref="Read(string, string)"/>
    internal static byte[] Read(string flag, string file, TimeSpan timeout)
    {
        if (PipeCache.TryGetValue(file, out var known))
        {
            return known;
        }

        try
        {
            // Opening a pipe blocks until it has a writer, so use a dedicated thread that can be abandoned.
            var reading = Task.Factory.StartNew(
                () => ReadToEnd(file), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            if (!((IAsyncResult)reading).AsyncWaitHandle.WaitOne(timeout))
            {
                throw new TlsFileException(
                    flag, file, $"the writer of this pipe did not finish within {timeout.TotalSeconds} s",
                    "start what writes to it, or give a file");
            }

            var bytes = reading.GetAwaiter().GetResult();
            return bytes.Length <= BytesMax
                ? bytes
                : throw new TlsFileException(flag, file, "file too large", "give a file in PEM form");
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new TlsFileException(
                flag, file, $"open {file}: no such file or directory", StrayText.Detect(file)?.ToString() ?? "correct the path");
        }
        catch (UnauthorizedAccessException)
        {
            throw Directory.Exists(file)
                ? new TlsFileException(flag, file, "is a directory", "give a file in PEM form")
                : new TlsFileException(
                    flag, file, $"open {file}: permission denied", "let the user that netcd runs as read it");
        }
        catch (Exception failure) when (failure is IOException and not TlsFileException or NotSupportedException or ArgumentException)
        {
            throw new TlsFileException(flag, file, failure.Message, "correct the path");
        }
    }

    private static byte[] ReadToEnd(string file)
    {
        using var stream = new FileStream(file, new FileStreamOptions { Share = ShareMode, BufferSize = 0 });
        using var content = new MemoryStream();
        var chunk = new byte[16 << 10];
        while (content.Length <= BytesMax && stream.Read(chunk) is > 0 and var read)
        {
            content.Write(chunk, 0, read); // Pipes and kernel files do not report their length.
        }

        var bytes = content.ToArray();
        return stream.CanSeek ? bytes : PipeCache.GetOrAdd(file, bytes);
    }
}
