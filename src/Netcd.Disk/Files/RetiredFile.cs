using Microsoft.Win32.SafeHandles;

namespace Netcd.Disk.Files;

/// <summary>A large file that is held open while it is deleted or replaced, so that its blocks can be freed incrementally.</summary>
/// <remarks>Freeing hundreds of megabytes at once stalls the WAL's fsync for a tenth of a second.</remarks>
public sealed class RetiredFile : IDisposable
{
    private const long StepBytes = 4 << 20;

    private readonly SafeFileHandle _file;

    private RetiredFile(SafeFileHandle file) => _file = file;

    /// <summary>
    /// Opens the file. Returns null if it is small, is a symbolic link or cannot be opened, or outside Linux. The system then frees it
    /// as usual.
    /// </summary>
    internal static RetiredFile? TryOpen(string path) =>
        OperatingSystem.IsLinux()
        && new FileInfo(path) is { Exists: true, Length: > StepBytes, LinkTarget: null }
        && UnixCalls.OpenUnlocked(path, FileAccess.Write, out var file) == 0
            ? new RetiredFile(file)
            : null;

    /// <summary>
    /// Frees the blocks, unless a backup has a hard link to the file or has it open. Call it only after the directory has been synced:
    /// until then, a crash may bring the name back.
    /// </summary>
    /// <returns>Whether all blocks were freed. The system frees the rest on disposal.</returns>
    public bool TryFree()
    {
        try
        {
            if (!UnixCalls.IsUnlinked(_file) || !UnixCalls.IsOnlyDescriptor(_file))
            {
                return false;
            }

            for (var left = RandomAccess.GetLength(_file); left > 0; left -= StepBytes)
            {
                RandomAccess.SetLength(_file, Math.Max(left - StepBytes, 0));
                RandomAccess.FlushToDisk(_file); // Otherwise the journal would batch the steps together again.
            }

            return true;
        }
        catch (Exception failure) when (SystemErrors.IsIoError(failure) || failure is EntryPointNotFoundException)
        {
            return false; // C libraries before glibc 2.28 and musl 1.2.5 lack statx.
        }
    }

    public void Dispose() => _file.Dispose();
}
