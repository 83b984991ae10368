using Netcd.Flags;

namespace Netcd.Tls;

/// <summary>A TLS file cannot be used. The message gives the flag, the file, the reason and what to do.</summary>
internal sealed class TlsFileException : IOException
{
    public TlsFileException(string flag, string file, string reason, string advice)
        : base(StrayText.Sanitize(
            $"{flag}: {(reason.StartsWith("open ", StringComparison.Ordinal) ? reason : $"{file}: {reason}")} ({advice})"))
    {
    }
}
