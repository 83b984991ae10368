using Netcd.Http.Http2;
using Netcd.Http.Tests.Bridging;

namespace Netcd.Http.Tests.Http2;

/// <summary>Runs the tests of HTTP/2 again as on a later .NET, where Kestrel keeps its thread pool.</summary>
public static class UnknownRuntimeTests
{
    private static readonly Http2Options Later = new() { Runtime = new Version(Environment.Version.Major + 1, minor: 0) };

    public sealed class Server : Http2ServerTests
    {
        protected override Http2Options Options => Later;
    }

    public sealed class Bridge : Http1BridgeTests
    {
        protected override Http2Options Options => Later;
    }
}
