using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace Netcd.Platform.Linux;

/// <summary>Keeps a path that OpenSSL has tried in vain from failing a handshake. It changes no verdict.</summary>
/// <remarks>
/// OpenSSL tries one path through what a client sends, and .NET tells it to ignore the result. But a signature that does not match, as
/// with two CAs of one name, stays in OpenSSL's error queue, and the next wait for a record counts as fatal. .NET hands out no
/// <c>SSL_CTX</c>, so each gets its callback when it is created.
/// </remarks>
[SupportedOSPlatform("linux")]
internal static unsafe class OpenSslErrors
{
    /// <summary>CRYPTO_EX_INDEX_SSL_CTX.</summary>
    private const int ContextClass = 1;

    private static readonly Lazy<bool> IsHooked = new(Hook);

    private static delegate* unmanaged<nint, void*, nint, void> SetVerifyCallback { get; set; }

    private static delegate* unmanaged<nint, int> VerifyChain { get; set; }

    private static delegate* unmanaged<void> ClearErrors { get; set; }

    public static void DropThoseOfIgnoredPaths() => _ = IsHooked.Value;

    private static bool Hook()
    {
        var major = SafeEvpPKeyHandle.OpenSslVersion >> 28;
        if (!NativeLibrary.TryLoad(major == 1 ? "libssl.so.1.1" : $"libssl.so.{major}", out var library))
        {
            return false;
        }

        SetVerifyCallback = (delegate* unmanaged<nint, void*, nint, void>)Find("SSL_CTX_set_cert_verify_callback");
        VerifyChain = (delegate* unmanaged<nint, int>)Find("X509_verify_cert");
        ClearErrors = (delegate* unmanaged<void>)Find("ERR_clear_error");
        var register = (delegate* unmanaged<int, nint, nint, void*, nint, nint, int>)Find("CRYPTO_get_ex_new_index");
        return register(ContextClass, 0, 0, (delegate* unmanaged<nint, void>)&OnNewContext, 0, 0) >= 0;

        nint Find(string name) => NativeLibrary.GetExport(library, name);
    }

    /// <summary>C lets a callback ignore its further arguments.</summary>
    [UnmanagedCallersOnly]
    private static void OnNewContext(nint context) => SetVerifyCallback(context, (delegate* unmanaged<nint, int>)&Verify, 0);

    [UnmanagedCallersOnly]
    private static int Verify(nint chain)
    {
        if (VerifyChain(chain) <= 0)
        {
            return 0;
        }

        ClearErrors();
        return 1;
    }
}
