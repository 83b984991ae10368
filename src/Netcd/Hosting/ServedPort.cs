using Microsoft.AspNetCore.Connections;
using Netcd.Http;

namespace Netcd.Hosting;

/// <summary>A port with the handlers that answer there.</summary>
/// <param name="Port">The listening port.</param>
/// <param name="Api">Answers HTTP requests.</param>
/// <param name="Http2">Takes connections that speak HTTP/2; null if the port serves none.</param>
internal sealed record ServedPort(ListenPort Port, IHttpHandler Api, ConnectionHandler? Http2);
