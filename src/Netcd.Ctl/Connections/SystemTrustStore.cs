using System.Runtime.InteropServices;

namespace Netcd.Ctl.Connections;

/// <summary>The system's CA trust store.</summary>
internal static class SystemTrustStore
{
    /// <summary>Keeps .NET from loading the system CAs, for a command that trusts only those of <c>--ca-file</c>.</summary>
    /// <remarks>Loading more than a hundred certificates would take longer than the rest of the command.</remarks>
    public static void Disable()
    {
        // Set OpenSSL's variables natively. .NET keeps a separate copy of the environment, which child processes inherit.
        _ = SetVariable(in "SSL_CERT_DIR\0"u8[0], in "/dev/null\0"u8[0], overwrite: 1);
        _ = SetVariable(in "SSL_CERT_FILE\0"u8[0], in "/dev/null\0"u8[0], overwrite: 1);
    }

    [DllImport("libc", EntryPoint = "setenv")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SetVariable(in byte name, in byte value, int overwrite);
}
