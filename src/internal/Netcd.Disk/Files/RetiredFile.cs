using Microsoft.Win32.SafeHandles;
using Netcd.Platform;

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
    internal static RetiredFile? TryOpen(string path)
    {
        try
        {
            return SystemFiles.Current.DetectsLastReference && new FileInfo(path) is { Exists: true, Length: > StepBytes, LinkTarget: null }
                ? new RetiredFile(SystemFiles.Current.OpenUnlocked(path, FileAccess.Write))
                : null;
        }
        catch (SystemCallException)
        {
            return null;
        }
    }

    /// <summary>
    /// Frees the blocks, unless a backup has a hard link to the file or has it open. Call it only after the directory has been synced:
    /// until then, a crash may bring the name back.
    /// </summary>
    /// <returns>Whether all blocks were freed. The system frees the rest on disposal.</returns>
    public bool TryFree()
    {
        try
        {
            if (!SystemFiles.Current.IsLastReference(_file))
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
        catch (Exception failure) when (SystemErrors.IsIoError(failure))
        {
            return false;
        }
    }

    public void Dispose() => _file.Dispose();
}
