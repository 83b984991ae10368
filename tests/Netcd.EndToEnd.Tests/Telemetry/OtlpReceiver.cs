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

/// <summary>An OpenTelemetry collector that keeps the names of what it gets, with gRPC or with HTTP.</summary>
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
        _server.Run(isGrpc ? AnswerGrpcAsync : AnswerHttpAsync);
    }

    public ConcurrentQueue<ReceivedSpan> Spans { get; } = [];

    /// <summary>The names of metrics.</summary>
    public ConcurrentQueue<string> Metrics { get; } = [];

    /// <summary>Who sent it all, such as <c>service.name=etcd</c>.</summary>
    public ConcurrentQueue<string> Senders { get; } = [];

    public static async Task<OtlpReceiver> StartAsync(int port, bool isGrpc)
    {
        var receiver = new OtlpReceiver(port, isGrpc);
        await receiver._server.StartAsync();
        return receiver;
    }

    public ValueTask DisposeAsync() => _server.DisposeAsync();

    private async Task AnswerHttpAsync(HttpContext context)
    {
        Take(await ReadAsync(context.Request), isTraces: context.Request.Path == "/v1/traces");
        context.Response.ContentType = "application/x-protobuf";
    }

    private async Task AnswerGrpcAsync(HttpContext context)
    {
        var body = await ReadAsync(context.Request);
        Take(body[FrameHeaderBytes..], context.Request.Path.Value!.Contains("TraceService", StringComparison.Ordinal));
        context.Response.ContentType = "application/grpc";
        context.Response.DeclareTrailer("grpc-status");
        await context.Response.Body.WriteAsync(new byte[FrameHeaderBytes]); // An answer without fields.
        context.Response.AppendTrailer("grpc-status", "0");
    }

    private static async Task<byte[]> ReadAsync(HttpRequest request)
    {
        using var body = new MemoryStream();
        await request.Body.CopyToAsync(body);
        return body.ToArray();
    }

    /// <summary>Both kinds of requests have the same layers: by sender, then by source, then one by one.</summary>
    private void Take(byte[] request, bool isTraces)
    {
        foreach (var bySender in Fields(request, number: 1))
        {
            foreach (var attribute in Fields(bySender, number: 1).SelectMany(sender => Fields(sender, number: 1)))
            {
                Senders.Enqueue($"{Text(attribute, number: 1)}={Text(Fields(attribute, number: 2).Single(), number: 1)}");
            }

            foreach (var item in Fields(bySender, number: 2).SelectMany(source => Fields(source, number: 2)))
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

/// <summary>One step of a trace.</summary>
internal sealed record ReceivedSpan(string Name, string Trace, string Id, string Parent);
