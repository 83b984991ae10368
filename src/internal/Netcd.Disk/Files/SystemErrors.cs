using Netcd.Platform;

namespace Netcd.Disk.Files;

/// <summary>Translates errno values and .NET exceptions to <see cref="DiskFailedException"/>.</summary>
internal static class SystemErrors
{
    public static void Guard(string path, string operation, Action<string> body) => Guard(path, operation, () =>
    {
        body(path);
        return path;
    });

    public static T Guard<T>(string path, string operation, Func<T> body)
    {
        try
        {
            return body();
        }
        catch (Exception failure) when (IsIoError(failure))
        {
            throw Translate(failure, path, operation, offset: null);
        }
    }

    public static bool IsIoError(Exception failure) =>
        failure is UnauthorizedAccessException or IOException and not DiskFailedException;

    public static DiskFailedException Translate(Exception failure, string path, string operation, long? offset)
    {
        var error = failure switch
        {
            UnauthorizedAccessException => DiskError.Denied,
            FileNotFoundException or DirectoryNotFoundException => DiskError.NotFound,
            IOException other => Classify(SystemFiles.Current.ErrnoOf(other)),
            _ => DiskError.Other,
        };
        return new DiskFailedException(path, operation, offset, error, Describe(error, failure));
    }

    public static DiskFailedException TranslateRead(Exception failure, string path, long offset, int bytes)
    {
        var read = Translate(failure, path, "read", offset);
        return new DiskFailedException(path, read.Operation, offset, read.Error, read.Cause) { Bytes = bytes };
    }

    private static DiskError Classify(Errno errno) => errno switch
    {
        Errno.InputOutput => DiskError.InputOutput,
        Errno.NoSpace or Errno.QuotaExceeded => DiskError.Full,
        Errno.ReadOnlyFileSystem => DiskError.ReadOnly,
        Errno.AccessDenied or Errno.NotPermitted => DiskError.Denied,
        Errno.NoEntry => DiskError.NotFound,
        Errno.NotADirectory or Errno.IsADirectory => DiskError.WrongKind,
        Errno.WouldBlock => DiskError.Locked,
        Errno.TooManyOpenFiles or Errno.FileTableOverflow => DiskError.TooManyOpenFiles,
        _ => DiskError.Other,
    };

    /// <summary>Returns the system's message for the kind of error. .NET's own messages repeat the path.</summary>
    private static string Describe(DiskError error, Exception failure) => error switch
    {
        _ when failure is SystemCallException call => $"{call.Message} (error {call.Number})",
        DiskError.Denied => "permission denied",
        DiskError.NotFound => "no such file or directory",
        DiskError.Locked => "another process holds it",
        DiskError.Full => "no space left on device",
        DiskError.ReadOnly => "read-only file system",
        DiskError.InputOutput => "input/output error",
        DiskError.WrongKind => "it is not the kind of file it should be",
        DiskError.TooManyOpenFiles => "too many open files",
        _ => failure.Message.TrimEnd('.'),
    };
}
