using System.Diagnostics;
using System.Net;
using System.Text;
using Grpc.Core;
using Netcd.Server.Logging;

namespace Netcd.Api.V3.Calls;

/// <summary>The span of a v3 call, with etcd's name and attributes. It continues the caller's trace, and has no value.</summary>
internal static class CallSpan
{
    private const int KeyBytesMax = 1024; // The same limit as for the v2 API.

    /// <summary>Whether a transport should read the caller's trace context.</summary>
    public static bool IsEnabled => ServerActivitySource.Source.HasListeners();

    /// <summary>Returns null if no listener samples the call.</summary>
    public static Activity? Begin(V3Call call)
    {
        if (!IsEnabled || !call.Method.IsAudited)
        {
            return null;
        }

        ActivityContext.TryParse(call.Origin.TraceParent, call.Origin.TraceState, isRemote: true, out var parent);
        return ServerActivitySource.Source.StartActivity(call.Method.Path[1..], ActivityKind.Server, parent);
    }

    public static void End(Activity? span, V3Call call)
    {
        if (span is not { IsAllDataRequested: true })
        {
            return;
        }

        var key = CallAdmission.KeyOf(call.Request).Span;
        var code = call.Status.StatusCode;
        span.SetTag("rpc.system", "grpc")
            .SetTag("rpc.service", call.Method.Descriptor.Service.FullName)
            .SetTag("rpc.method", call.Method.Descriptor.Name)
            .SetTag("rpc.grpc.status_code", (int)code)
            .SetTag("client.address", (call.Origin.Remote as IPEndPoint)?.Address.ToString())
            .SetTag("netcd.key", key.IsEmpty ? null : Encoding.UTF8.GetString(key[..Math.Min(key.Length, KeyBytesMax)]));

        // By OpenTelemetry's conventions, the other codes are the client's fault.
        if (code is StatusCode.Unknown or StatusCode.DeadlineExceeded or StatusCode.Unimplemented or StatusCode.Internal
            or StatusCode.Unavailable or StatusCode.DataLoss)
        {
            span.SetStatus(ActivityStatusCode.Error, call.Status.Detail);
        }
    }
}
