using System.Net;
using Google.Protobuf;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Concurrency;
using Netcd.Client.V3.Messages;
using Netcd.Extensions.Configuration;
using Netcd.Extensions.Hosting;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>Clients that fail together do not retry together. A handler responds in place of the network.</summary>
public sealed class RetryDelayTests
{
    private const int Crowd = 8;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Uri[] Endpoints = [new("http://127.0.0.1:1")]; // Never dialed.

    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);

    [Fact]
    public async Task Candidates_campaign_again_at_different_times()
    {
        using var client = CreateV3Client(static () => GrpcFailure(status: 7, "denied"));
        var workers = Enumerable.Range(0, Crowd).Select(_ => new Worker(client)).ToList();

        await Task.WhenAll(workers.Select(static worker => worker.StartAsync(CancellationToken.None)));

        Assert.True((await DelaysAsync(Crowd)).Distinct().Count() > 1);
        workers.ForEach(static worker => worker.Dispose());
    }

    [Fact]
    public async Task Refused_configuration_providers_read_again_at_different_times()
    {
        var builder = new ConfigurationBuilder();
        var client = new NetcdClientOptions
        {
            Endpoints = Endpoints,
            Time = _clock,
            RequestTimeout = Hour,
            HealthCheckInterval = Timeout.InfiniteTimeSpan,
            Wrap = static _ => new Responder(static () => new(HttpStatusCode.Unauthorized)
            {
                Content = new StringContent("""{"errorCode":110,"message":"The request requires user authentication","index":1}"""),
            }),
        };
        for (var i = 0; i < Crowd; i++)
        {
            builder.AddNetcd("/app", options => (options.Client, options.Optional, options.OnError) = (client, true, static _ => { }));
        }

        using var configuration = (ConfigurationRoot)builder.Build();

        Assert.True((await DelaysAsync(Crowd)).Distinct().Count() > 1);
    }

    [Fact]
    public async Task A_renewal_that_keeps_failing_backs_off()
    {
        var renewed = new LeaseKeepAliveResponse { ID = 1, TTL = 3600 }.ToByteArray();
        var count = 0;
        using var client = CreateV3Client(() => count++ > 0 ? GrpcFailure(status: 14, "etcdserver: rpc not supported for learner") : new()
        {
            Content = new ByteArrayContent([0, 0, 0, 0, (byte)renewed.Length, .. renewed])
            {
                Headers = { ContentType = new("application/grpc") },
            },
            TrailingHeaders = { { "grpc-status", "0" } },
        });
        using var stop = new CancellationTokenSource();
        await using var renewals = client.Leases.KeepAliveAsync(id: 1, stop.Token).GetAsyncEnumerator(stop.Token);
        await renewals.MoveNextAsync();
        var next = renewals.MoveNextAsync().AsTask();

        var delay = Hour / 3;
        for (var round = 0; round < 7; round++)
        {
            _clock.Advance(delay);
            delay = (await DelaysAsync(count: 1))[0];
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => next);
        Assert.InRange(delay.TotalMilliseconds, 500, 1000);
    }

    private static HttpResponseMessage GrpcFailure(int status, string message) =>
        new() { Headers = { { "grpc-status", $"{status}" }, { "grpc-message", message } } };

    private NetcdV3Client CreateV3Client(Func<HttpResponseMessage> respond) => new(new NetcdV3ClientOptions
    {
        Endpoints = Endpoints,
        Time = _clock,
        RequestTimeout = Hour,
        HealthCheckInterval = Timeout.InfiniteTimeSpan,
        Wrap = _ => new Responder(respond),
    });

    /// <summary>Waits until so many retries are scheduled. Timeouts are longer, and health checks are off.</summary>
    private async Task<TimeSpan[]> DelaysAsync(int count)
    {
        TimeSpan[] delays = [];
        await Poll.UntilAsync(
            "the retries", () => (delays = [.. _clock.ListDueTimes().Where(static due => due.TotalSeconds <= 5)]).Length == count);
        return delays;
    }

    private sealed class Responder(Func<HttpResponseMessage> respond) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(respond());
    }

    private sealed class Worker(INetcdV3Client client) : V3LeaderService(client, "/election", NullLogger.Instance)
    {
        protected override Task ExecuteAsLeaderAsync(IV3Leadership leadership, CancellationToken stoppingToken) => Task.CompletedTask;
    }
}
