using Microsoft.Extensions.Logging;
using Netcd.Http.Requests;
using Netcd.Http.Responses;

namespace Netcd.Http.Connections;

/// <summary>The state shared by all connections of one handler.</summary>
internal sealed record HttpServerContext(
    IHttpHandler Handler,
    DateHeader Date,
    TimeProvider TimeProvider,
    ILogger Logger,
    IRejectedConnectionListener? Rejections,
    BodyAdmission? BodyMemory);
