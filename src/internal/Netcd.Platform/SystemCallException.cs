using System.Runtime.InteropServices;

namespace Netcd.Platform;

/// <summary>A failed system call. The message is the system's own, without a path.</summary>
/// <param name="number">The errno, or on Windows the result of GetLastError.</param>
public sealed class SystemCallException(int number)
    : IOException(Marshal.GetPInvokeErrorMessage(number).TrimEnd('.', ' ', '\r', '\n'), number)
{
    /// <summary>The error number of this system.</summary>
    public int Number => HResult;

    public Errno Errno => SystemFiles.Current.ErrnoOf(this);

    internal static SystemCallException OfLastCall() => new(Marshal.GetLastPInvokeError());

    internal static void ThrowIfFailed(int number)
    {
        if (number != 0)
        {
            throw new SystemCallException(number);
        }
    }
}
