using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;
using Netcd.Agent;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Agent;

public sealed class EtcdConnectionTests
{
    /// <summary>A gRPC frame with a response that has only an empty header.</summary>
    private static readonly byte[] EmptyResponse = [0, 0, 0, 0, 2, 0x0a, 0];

    [Fact]
    public async Task A_member_that_drops_the_probe_for_authentication_is_reported_with_the_cause()
    {
        var port = FreePorts.Take();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, listen =>
        {
            var connections = 0;
            listen.Protocols = HttpProtocols.Http2;
            listen.Use(grpc => client => Interlocked.Increment(ref connections) == 1 ? grpc(client) : ServeMetricsAsync(client));
        }));
        await using var member = builder.Build();
        member.Run(ServeGrpcAsync);
        await member.StartAsync();
        using var etcd = new EtcdConnection(new() { Endpoints = [new Uri($"http://127.0.0.1:{port}")] }, token: "");
        await etcd.ReadAsync(CancellationToken.None);

        var failure = await Assert.ThrowsAsync<EtcdException>(
            () => etcd.ReadUsersVersionAsync(last: null, mayUseLog: false, CancellationToken.None));

        Assert.StartsWith($"http://127.0.0.1:{port}: The HTTP/2 server reset the stream", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(200, "2", """{"node":{"dir":true,"nodes":[{"key":"/a","value":"x"}]}}""", true)]
    [InlineData(200, "0", """{"node":{"dir":true,"nodes":[{"key":"/a","value":"x"}]}}""", false)] // --experimental-enable-v2v3
    [InlineData(200, "2", """{"node":{"dir":true}}""", false)]
    [InlineData(401, "2", """{"errorCode":110}""", false)]
    [InlineData(404, "", "404 page not found", false)]
    [InlineData(200, "", "<html>", null)]
    public async Task Only_a_listed_key_of_the_v2_store_counts(int status, string term, string body, bool? hasKeys)
    {
        var port = FreePorts.Take();
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port));
        await using var member = builder.Build();
        member.Run(context =>
        {
            context.Response.StatusCode = status;
            context.Response.Headers["X-Raft-Term"] = term;
            return context.Response.WriteAsync(body);
        });
        await member.StartAsync();
        using var sockets = new SocketsHttpHandler { UseProxy = false };
        using var http = new EtcdHttp(sockets);

        Assert.Equal(hasKeys, await http.HasV2KeysAsync(new Uri($"http://127.0.0.1:{port}"), CancellationToken.None));
    }

    private static async Task ServeGrpcAsync(HttpContext context)
    {
        await context.Request.Body.CopyToAsync(Stream.Null);
        if (context.Request.Path == "/etcdserverpb.Auth/Authenticate")
        {
            context.Abort();
            return;
        }

        context.Response.ContentType = "application/grpc";
        await context.Response.Body.WriteAsync(EmptyResponse);
        context.Response.AppendTrailer("grpc-status", "0");
    }

    private static async Task ServeMetricsAsync(ConnectionContext connection)
    {
        var request = await connection.Transport.Input.ReadAsync();
        connection.Transport.Input.AdvanceTo(request.Buffer.End);
        var response = "HTTP/1.1 200 OK\r\nConnection: close\r\n\r\netcd_debugging_auth_revision 2\n"u8.ToArray();
        await connection.Transport.Output.WriteAsync(response);
    }
}
