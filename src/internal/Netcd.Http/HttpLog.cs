using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Http.Requests;

namespace Netcd.Http;

internal static partial class HttpLog
{
    [LoggerMessage(EventId = 4500, Level = LogLevel.Error,
        Message = "The handler of a request failed; its connection is closed. This is a bug in netcd: report it.")]
    public static partial void HandlerFailed(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4501, Level = LogLevel.Debug, Message = "A connection broke while it was in use.")]
    public static partial void ConnectionBroke(ILogger logger, Exception exception);

    [LoggerMessage(EventId = 4502, Level = LogLevel.Debug, Message = "Refused a request head: {Problem}.")]
    public static partial void HeadRefused(ILogger logger, HeadError problem);

    [LoggerMessage(EventId = 4503, Level = LogLevel.Error,
        Message = "There was no memory left for a request; its connection is closed. Give netcd more memory or store less.")]
    public static partial void NoMemory(ILogger logger);

    [LoggerMessage(EventId = 4504, Level = LogLevel.Warning,
        Message = "All {Max} connections of {EndPoint} are in use, further ones wait: {Advice}.")]
    public static partial void NoPlaceFree(ILogger logger, int max, EndPoint endPoint, string advice);

    [LoggerMessage(EventId = 4520, Level = LogLevel.Warning,
        Message = "The internals of {Component} in .NET {Runtime} are not those that netcd knows, so each request costs more CPU.")]
    public static partial void UnknownInternals(ILogger logger, string component, Version runtime);
}
