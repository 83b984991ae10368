using Netcd.Disk.Files;
using Netcd.Platform;

namespace Netcd.Ctl.Output;

/// <summary>A file that only its owner may read. It replaces an older one only when it is complete and on disk.</summary>
internal sealed class OutputFile : IDisposable
{
    public const string PartSuffix = ".part";

    // On Unix, the HResult of an IOException is the errno.
    private const int Busy = 16;
    private const int ReadOnlyFileSystem = 30;

    private readonly string? _path; // Null for a pipe or a device, which must not be replaced.
    private bool _keepsAccess;

    private OutputFile(FileStream stream, string? path) => (Stream, _path) = (stream, path);

    public FileStream Stream { get; }

    /// <summary>Whether an exception is a failure of the file. .NET reports one that grows too large as an invalid argument.</summary>
    public static bool IsFailure(Exception problem) => problem is IOException or UnauthorizedAccessException or ArgumentException;

    /// <summary>Starts a file that is readable and seekable.</summary>
    public static OutputFile Create(string path)
    {
        if (IsDescriptor(path) || IsDeviceOrPipe(path))
        {
            throw new IOException("it is a device or a pipe, which a file would replace: name a regular file");
        }

        var part = path + PartSuffix;
        if (File.Exists(part) && SystemFiles.Current.IsReadableByOthers(part))
        {
            File.Delete(part); // It would keep its permissions.
        }

        return new OutputFile(SystemFiles.Current.Create(part, isPrivate: true, isExclusive: true), path);
    }

    /// <summary>
    /// Like <see cref="Create"/>, but follows a symbolic link, and whoever may read the old file may read the new one. Writes directly to a
    /// pipe, a device, an open descriptor, and a file whose directory is not writable.
    /// </summary>
    public static OutputFile Open(string path)
    {
        if (IsDescriptor(path))
        {
            return new OutputFile(Overwrite(path), path: null);
        }

        try
        {
            var existing = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
            if (!IsRegular(existing))
            {
                return new OutputFile(existing, path: null);
            }

            existing.Dispose();
        }
        catch (FileNotFoundException)
        {
            // The usual case.
        }

        var file = new FileInfo(path);
        var target = file.LinkTarget is null ? path : file.ResolveLinkTarget(returnFinalTarget: true)?.FullName ?? path;
        try
        {
            var output = Create(target);
            output._keepsAccess = true;
            return output;
        }
        catch (Exception denied) when (denied is UnauthorizedAccessException or IOException { HResult: ReadOnlyFileSystem }
            && File.Exists(target) && !Path.Exists(target + PartSuffix))
        {
            return new OutputFile(Overwrite(target), path: null);
        }
    }

    /// <summary>Gives the file its name. Durable on return.</summary>
    public void Commit()
    {
        if (_path is not null)
        {
            SystemFiles.Current.Sync(Stream.SafeFileHandle);
            Stream.Dispose();
            Replace(_path);
            new PhysicalFileSystem().SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(_path)) ?? "/");
        }
    }

    public void Dispose()
    {
        Stream.Dispose();
        if (_path is not null)
        {
            File.Delete(_path + PartSuffix);
        }
    }

    private static FileStream Overwrite(string path) => new(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);

    private static void CopyOver(string path)
    {
        using var complete = File.OpenRead(path + PartSuffix);
        using var old = Overwrite(path);
        complete.CopyTo(old);
        old.Flush(flushToDisk: true);
    }

    private void Replace(string path)
    {
        if (_keepsAccess && File.Exists(path) && !SystemFiles.Current.TryCopyAccess(path, path + PartSuffix))
        {
            CopyOver(path); // Such as another user's file.
            return;
        }

        try
        {
            SystemFiles.Current.Rename(path + PartSuffix, path);
        }
        catch (IOException failure) when (failure.HResult == Busy)
        {
            CopyOver(path); // The file is a mount point, as with a container's volume of one file.
        }
    }

    private static bool IsDescriptor(string path) =>
        path is "/dev/stdout" or "/dev/stderr" || path.StartsWith("/dev/fd/", StringComparison.Ordinal);

    /// <remarks>Opening a pipe for both directions does not wait for its other end.</remarks>
    private static bool IsDeviceOrPipe(string path)
    {
        try
        {
            using var existing = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
            return !IsRegular(existing);
        }
        catch (Exception unknown) when (IsFailure(unknown))
        {
            return false;
        }
    }

    /// <remarks>.NET does not report the type of a file. But a device has no length, and cannot be truncated.</remarks>
    private static bool IsRegular(FileStream file)
    {
        try
        {
            if (file is { CanSeek: true, Length: 0 })
            {
                file.SetLength(0);
            }

            return file.CanSeek;
        }
        catch (Exception problem) when (IsFailure(problem))
        {
            return false;
        }
    }
}
