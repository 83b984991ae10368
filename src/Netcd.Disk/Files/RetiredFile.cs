using Microsoft.Win32.SafeHandles;

namespace Netcd.Disk.Files;

/// <summary>A large file that is held open while it is deleted or replaced, so that its blocks can be freed piece by piece.</summary>
/// <remarks>A file system that frees hundreds of megabytes at once has the log's sync wait for a tenth of a second.</remarks>
public sealed class RetiredFile : IDisposable
{
    private const long PieceBytes = 4 << 20;

    private readonly SafeFileHandle _file;

    private RetiredFile(SafeFileHandle file) => _file = file;

    /// <summary>Null if the file is small, is a link or cannot be opened, and outside Linux: the system then frees it as it likes.</summary>
    internal static RetiredFile? TryHold(string path) =>
        OperatingSystem.IsLinux()
        && new FileInfo(path) is { Exists: true, Length: > PieceBytes, LinkTarget: null }
        && UnixCalls.OpenUnlocked(path, FileAccess.Write, out var file) == 0
            ? new RetiredFile(file)
            : null;

    /// <summary>
    /// Frees the blocks, unless a backup has another name for the file or reads it. Only after its directory was synced: until then a
    /// crash may bring the name back.
    /// </summary>
    /// <returns>Whether all are free. Disposing leaves the others to the system.</returns>
    public bool TryFree()
    {
        try
        {
            if (!UnixCalls.IsNameless(_file) || !UnixCalls.IsOpenOnce(_file))
            {
                return false;
            }

            for (var left = RandomAccess.GetLength(_file); left > 0; left -= PieceBytes)
            {
                RandomAccess.SetLength(_file, Math.Max(left - PieceBytes, 0));
                RandomAccess.FlushToDisk(_file); // Or a journal would gather the pieces again.
            }

            return true;
        }
        catch (Exception failure) when (SystemErrors.IsRefusal(failure) || failure is EntryPointNotFoundException)
        {
            return false; // C libraries before glibc 2.28 and musl 1.2.5 lack statx.
        }
    }

    public void Dispose() => _file.Dispose();
}
