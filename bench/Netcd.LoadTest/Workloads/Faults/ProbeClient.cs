using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Measures;

namespace Netcd.LoadTest.Workloads.Faults;

/// <summary>A quiet client, which times a few calls as one request. After a failure it reconnects and retries, which counts too.</summary>
internal sealed class ProbeClient(IPEndPoint server, TimeSpan timeout, params GrpcCallTemplate[] calls)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly BlockingGrpcClient?[] _clients = new BlockingGrpcClient?[calls.Length];

    public IPAddress? LocalAddress { get; init; }

    public int FailureCount { get; private set; }

    /// <summary>Sends a put and a get 50 times a second, by default from another address than all other clients.</summary>
    public static Latencies PutAndGet(IPEndPoint server, TimeSpan duration, bool sharesAddress = false) =>
        new ProbeClient(server, TimeSpan.FromSeconds(1), V3CallTemplates.Put("quiet", valueBytes: 0), V3CallTemplates.Get("quiet", false))
        {
            LocalAddress = sharesAddress ? null : IPAddress.Parse("127.0.0.2"),
        }.Run(elapsed => elapsed < duration, static () => Pause);

    public Latencies Run(Func<TimeSpan, bool> goesOn, Func<TimeSpan> pause)
    {
        var latencies = new Latencies();
        for (var clock = Stopwatch.StartNew(); latencies.Count == 0 || goesOn(clock.Elapsed); Thread.Sleep(pause()))
        {
            var began = Stopwatch.GetTimestamp();
            while (!TryCalls() && goesOn(clock.Elapsed))
            {
                Disconnect();
                Thread.Sleep(Pause);
            }

            latencies.Add(Stopwatch.GetTimestamp() - began);
        }

        Disconnect();
        return latencies;
    }

    private bool TryCalls()
    {
        try
        {
            if (calls.Index().All(call => (_clients[call.Index] ??= new(server, call.Item, timeout, LocalAddress)).Call(key: 0) > 0))
            {
                return true;
            }
        }
        catch (Exception failure) when (failure is SocketException or IOException)
        {
            // Counted below.
        }

        FailureCount++;
        return false;
    }

    private void Disconnect()
    {
        Array.ForEach(_clients, static client => client?.Dispose());
        Array.Clear(_clients);
    }
}
