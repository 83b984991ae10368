using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Netcd.Server.Stats;

namespace Netcd.Api.V3.Services;

/// <summary>Gives one call of <see cref="QuickCalls"/> its status, and counts it as the framework's calls are counted.</summary>
internal sealed class QuickCall : IDisposable
{
    private readonly HttpResponse _response;
    private readonly MethodCounts _counts;
    private StatusCode _code = StatusCode.Unknown;

    public QuickCall(HttpContext context, MethodCounts counts)
    {
        (_response, _counts) = (context.Response, counts);
        _response.ContentType = CallStatus.ContentType;
        counts.Begin();
        counts.Receive();
    }

    /// <summary>Ends a call whose answer was written.</summary>
    public void Succeed()
    {
        CallStatus.Succeed(_response);
        _code = StatusCode.OK;
        _counts.Send();
    }

    public void Refuse(Status status)
    {
        _code = status.StatusCode;
        CallStatus.Refuse(_response, status);
    }

    public void Dispose()
    {
        _counts.End((int)_code);
    }
}
