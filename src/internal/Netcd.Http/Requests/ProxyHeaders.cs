using System.Collections.Immutable;
using System.Text;

namespace Netcd.Http.Requests;

/// <summary>The headers by which proxies mark a request. Its client certificate is then the proxy's, and proves no user.</summary>
public static class ProxyHeaders
{
    /// <summary>The last is the mark of a grpc-gateway (CVE-2018-16886).</summary>
    public static ImmutableArray<string> Names { get; } =
        ["X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "Forwarded", "X-Real-IP", "Via", "Grpcgateway-Accept"];

    internal static ImmutableArray<byte[]> AsciiNames { get; } = [.. Names.Select(Encoding.ASCII.GetBytes)];
}
