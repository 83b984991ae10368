using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;
using Netcd.Platform.Unix;

namespace Netcd.Platform.MacOS;

/// <summary>Files on macOS. The numbers are those of sys/fcntl.h and sys/errno.h.</summary>
[SupportedOSPlatform("macos")]
internal sealed class MacOSFiles() : UnixFiles(closeOnExec: 0x1000000, directoryOnly: 0x100000)
{
    private const int AppendOnly = 0x8;
    private const int NoControllingTerminal = 0x20000;
    private const int FullSync = 51;

    public override void Sync(SafeFileHandle file) => SyncWithMetadata(file);

    public override FileStream OpenForAppend(string path, bool isPrivate)
    {
        if (!Path.Exists(path))
        {
            // The mode is a variadic argument of open, so let .NET create the file.
            var options = new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write, Share = ShareAll };
            options.UnixCreateMode = isPrivate ? OwnerOnly : WorldReadable;
            File.Open(path, options).Dispose();
        }

        // A pipe opened for reading and writing accepts lines without a reader. /dev/stderr may permit only writing.
        var isDevice = path.StartsWith("/dev/", StringComparison.Ordinal);
        var handle = OpenWith(path, (isDevice ? UnixCalls.WriteOnly : UnixCalls.ReadWrite) | AppendOnly | NoControllingTerminal);
        var file = new FileStream(handle, FileAccess.Write, bufferSize: 0);
        if (isPrivate && !isDevice && file.CanSeek)
        {
            File.SetUnixFileMode(handle, OwnerOnly);
        }

        return file;
    }

    /// <remarks>.NET uses pwrite, which ignores O_APPEND here.</remarks>
    public override void Append(FileStream file, ReadOnlySpan<byte> data) =>
        DescriptorStream.WriteAll((int)file.SafeFileHandle.DangerousGetHandle(), data);

    protected override Errno Translate(int number) => number switch
    {
        35 => Errno.WouldBlock,
        45 or 102 => Errno.NotSupported,
        69 => Errno.QuotaExceeded,
        78 => Errno.NoSystemCall,
        11 or > 34 => Errno.Other, // 11 is EDEADLK. The other numbers up to 34 are Linux's.
        _ => (Errno)number,
    };

    /// <remarks>fsync leaves the data in the drive's cache. Use it only where F_FULLFSYNC is unsupported.</remarks>
    protected override void SyncWithMetadata(SafeFileHandle file)
    {
        var error = UnixCalls.Retry(file, static file => UnixCalls.Fcntl(file, FullSync));
        if (Translate(error) is Errno.NotSupported or Errno.InvalidArgument or Errno.NotATerminal)
        {
            error = UnixCalls.Retry(file, static file => UnixCalls.FSync(file));
        }

        SystemCallException.ThrowIfFailed(error);
    }
}
