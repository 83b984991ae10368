using System.Diagnostics;
using System.Net.Sockets;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Volumes;
using Netcd.LoadTest.Workloads.V3.Store;

namespace Netcd.LoadTest.Servers;

/// <summary>What workloads need of a member: its resource usage, and blocking calls that poll each millisecond.</summary>
/// <remarks>Disposing it ends its whole cluster.</remarks>
internal sealed class BenchServer(ServerCluster cluster, ProcessMember member) : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(10);

    private static readonly byte[] ProbePut = V2RequestTemplate.BuildPut("started", "1");

    public ServerCluster Cluster => cluster;

    public ProcessMember Member => member;

    public BenchEndPoint Endpoint { get; } = new(member.Options.ClientPort, member.Options.ClientTls, cluster.AppTls);

    /// <summary>The folder of its data directory and log file.</summary>
    public string Folder => Path.GetDirectoryName(member.Options.DataDir)!;

    /// <summary>Null without <c>--volume</c>.</summary>
    public ModelledVolume? Volume => cluster.Volumes.GetValueOrDefault(member.Name);

    public bool IsRunning => member.ProcessId is not null;

    public int ProcessId => member.Running.Id;

    /// <summary>The path of its <c>db</c> file.</summary>
    public string BackendPath => $"{Folder}/data/member/snap/db";

    /// <inheritdoc cref="ProcessUsage.OwnBytes"/>
    public double OwnMB => ProcessUsage.OwnBytes(ProcessId) / 1e6;

    /// <summary>The user and system CPU time so far.</summary>
    public TimeSpan Cpu => ProcessUsage.Cpu(ProcessId);

    public double RssMB => ProcessUsage.RssBytes(ProcessId) / 1e6;

    /// <summary>The size of its data directory.</summary>
    public double DiskMB => Directory.EnumerateFiles(Folder + "/data", "*", SearchOption.AllDirectories)
        .Sum(file => new FileInfo(file).Length) / 1e6;

    public bool IsLeader => member.UsesV2
        ? GetText("/v2/stats/self").Contains("\"StateLeader\"", StringComparison.Ordinal)
        : GetText("/metrics").Contains("\netcd_server_is_leader 1", StringComparison.Ordinal);

    public string GetText(string path)
    {
        using var client = new BlockingHttpClient(Endpoint);
        return client.GetText(path);
    }

    /// <inheritdoc cref="StoreClient.Send"/>
    public byte[] Call(string method, byte[] message)
    {
        using var client = new StoreClient(Endpoint);
        return client.Send(method, message);
    }

    /// <summary>Retries the request until it gets a 2xx response.</summary>
    public void WaitFor(byte[] request) => WaitUntil(() => Send(request, Timeout.InfiniteTimeSpan));

    /// <summary>Retries a v3 call until its response has at least the given number of bytes.</summary>
    public void WaitFor(GrpcCallTemplate call, int key, int minBytes = 1) =>
        WaitUntil(() => BlockingGrpcClient.CallOnce(Endpoint, call, key) >= minBytes);

    /// <summary>Returns whether a v2 write succeeds within the timeout.</summary>
    public bool TryWrite(TimeSpan timeout) => Try(() => Send(ProbePut, timeout));

    public void WaitUntilWritable() => WaitUntil(() => member.UsesV2
        ? Send(ProbePut, Timeout.InfiniteTimeSpan)
        : BlockingGrpcClient.CallOnce(Endpoint, V3CallTemplates.Put("started", valueBytes: 1)) > 0);

    public void WaitUntil(Func<bool> attempt)
    {
        for (var clock = Stopwatch.StartNew(); !Try(attempt); Thread.Sleep(millisecondsTimeout: 1))
        {
            if (!IsRunning || clock.Elapsed > StartTimeout)
            {
                throw new InvalidOperationException($"{member.Name} ({member.Program.Name}) does not answer.\n{LogText()}");
            }
        }
    }

    /// <summary>Stops it with SIGTERM.</summary>
    public void Stop() => member.StopAsync().GetAwaiter().GetResult();

    public void Kill() => member.KillAsync().GetAwaiter().GetResult();

    /// <summary>Restarts the stopped server on its existing data. It keeps the further flags.</summary>
    public void Restart(params string[] flags)
    {
        member.Options = member.Options with { Extra = [.. member.Options.Extra, .. flags] };
        member.Launch();
    }

    /// <summary>Returns the end of its log.</summary>
    public string LogText() =>
        member.Log + (File.Exists($"{Folder}/log") ? string.Join('\n', File.ReadLines($"{Folder}/log").TakeLast(10)) : "");

    public void Dispose() => cluster.Dispose();

    private bool Send(byte[] request, TimeSpan timeout)
    {
        using var client = new BlockingHttpClient(Endpoint, timeout);
        return client.Send(request) / 100 == 2;
    }

    private static bool Try(Func<bool> attempt)
    {
        try
        {
            return attempt();
        }
        catch (Exception refused) when (refused is SocketException or IOException)
        {
            return false;
        }
    }
}
