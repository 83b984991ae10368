using System.Runtime.InteropServices;
using System.Text;

namespace Netcd.Configuration;

/// <summary>Resolves paths to their canonical form, so that two paths to the same file compare equal.</summary>
internal static partial class RealPath
{
    private const int BytesMax = 4096; // PATH_MAX of Linux.

    /// <summary>Returns the absolute path with symbolic links resolved. Components that do not exist yet are kept as they are.</summary>
    public static string Of(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        var resolved = new byte[BytesMax];
        if (Resolve(full, resolved) != 0)
        {
            return Encoding.UTF8.GetString(resolved, index: 0, Array.IndexOf(resolved, (byte)0));
        }

        return Path.GetDirectoryName(full) is { } parent ? Path.Combine(Of(parent), Path.GetFileName(full)) : full;
    }

    [LibraryImport("libc", EntryPoint = "realpath", StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint Resolve(string path, [Out] byte[] resolved);
}
