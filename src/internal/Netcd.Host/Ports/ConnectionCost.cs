namespace Netcd.Host.Ports;

/// <summary>What a connection counts in the memory budget. The numbers are measured, and rounded up.</summary>
public static class ConnectionCost
{
    /// <summary>HTTP/1.1 with a v2 watch.</summary>
    private const long PlainBytes = 12 << 10;

    /// <summary>Kestrel's buffers, a stream for leases and one with a few watches.</summary>
    private const long Http2Bytes = 68 << 10;

    /// <summary>Most of it is OpenSSL's, beside the heap.</summary>
    private const long TlsBytes = 48 << 10;

    public static long Of(bool isTls, bool isHttp2) => PlainBytes + (isTls ? TlsBytes : 0) + (isHttp2 ? Http2Bytes : 0);
}
