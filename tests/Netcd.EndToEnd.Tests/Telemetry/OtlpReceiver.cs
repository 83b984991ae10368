using System.Collections.Concurrent;
using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Netcd.Wire;

namespace Netcd.EndToEnd.Tests.Telemetry;

/// <summary>An OpenTelemetry collector, over gRPC or HTTP, that records the names of what it receives.</summary>
internal sealed class OtlpReceiver : IAsyncDisposable
{
    private const int FrameHeaderBytes = 5;

    private readonly WebApplication _server;

    private OtlpReceiver(int port, bool isGrpc)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(
            IPAddress.Loopback, port, listen => listen.Protocols = isGrpc ? HttpProtocols.Http2 : HttpProtocols.Http1));
        _server = builder.Build();
        _server.Run(isGrpc ? HandleGrpcAsync : HandleHttpAsync);
    }

    public ConcurrentQueue<ReceivedSpan> Spans { get; } = [];

    /// <summary>The names of metrics.</summary>
    public ConcurrentQueue<string> Metrics { get; } = [];

    /// <summary>The resource attributes received, such as <c>service.name=etcd</c>.</summary>
    public ConcurrentQueue<string> ResourceAttributes { get; } = [];

    public static async Task<OtlpReceiver> StartAsync(int port, bool isGrpc)
    {
        var receiver = new OtlpReceiver(port, isGrpc);
        await receiver._server.StartAsync();
        return receiver;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task HandleHttpAsync(HttpContext context)
    {
        RecordRequest(await ReadAsync(context.Request), isTraces: context.Request.Path == "/v1/traces");
        context.Response.ContentType = "application/x-protobuf";
    }

    private async Task HandleGrpcAsync(HttpContext context)
    {
        var body = await ReadAsync(context.Request);
        RecordRequest(body[FrameHeaderBytes..], context.Request.Path.Value!.Contains("TraceService", StringComparison.Ordinal));
        context.Response.ContentType = "application/grpc";
        context.Response.DeclareTrailer("grpc-status");
        await context.Response.Body.WriteAsync(new byte[FrameHeaderBytes]); // An empty response message.
        context.Response.AppendTrailer("grpc-status", "0");
    }

    private static async Task<byte[]> ReadAsync(HttpRequest request)
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        return body.ToArray();
    }

    /// <summary>Trace and metric requests nest alike: resource, then scope, then items.</summary>
    private void RecordRequest(byte[] request, bool isTraces)
    {
        foreach (var byResource in Fields(request, number: 1))
        {
            foreach (var attribute in Fields(byResource, number: 1).SelectMany(resource => Fields(resource, number: 1)))
            {
                ResourceAttributes.Enqueue($"{Text(attribute, number: 1)}={Text(Fields(attribute, number: 2).Single(), number: 1)}");
            }

            foreach (var item in Fields(byResource, number: 2).SelectMany(scope => Fields(scope, number: 2)))
            {
                if (isTraces)
                {
                    Spans.Enqueue(new ReceivedSpan(Text(item, number: 5), Id(item, number: 1), Id(item, number: 2), Id(item, number: 4)));
                }
                else
                {
                    Metrics.Enqueue(Text(item, number: 1));
                }
            }
        }
    }

    private static string Text(byte[] message, int number) => Encoding.UTF8.GetString(Fields(message, number).FirstOrDefault([]));

    private static string Id(byte[] message, int number) => Convert.ToHexStringLower(Fields(message, number).FirstOrDefault([]));

    private static List<byte[]> Fields(byte[] message, int number)
    {
        var found = new List<byte[]>();
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            if (reader.Field == number)
            {
                found.Add(reader.Bytes().ToArray());
            }
            else
            {
                reader.Skip();
            }
        }

        return found;
    }
}

/// <summary>One span of a trace.</summary>
internal sealed record ReceivedSpan(string Name, string Trace, string Id, string Parent);
