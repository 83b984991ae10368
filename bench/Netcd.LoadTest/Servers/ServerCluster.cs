using System.Diagnostics;
using System.Net.Security;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Volumes;

namespace Netcd.LoadTest.Servers;

/// <summary>A <see cref="ProcessCluster"/> of <see cref="BenchServer"/>s.</summary>
internal sealed class ServerCluster : IDisposable
{
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromMilliseconds(250);

    private readonly string _folder;

    /// <summary>Sets the members up, and launches none.</summary>
    public ServerCluster(ProcessClusterOptions options, string folder, IReadOnlyDictionary<string, ModelledVolume> volumes)
    {
        Volumes = volumes;
        (Processes, _folder) = (ProcessCluster.Create(options), folder);
        AppTls = options.HasUsers ? Processes.Certificates?.TlsOf("app") : null;
        Members = [.. Processes.Members.Select(member => new BenchServer(this, member))];
    }

    public ProcessCluster Processes { get; }

    /// <summary>Each member's volume, by its name. Empty without <c>--volume</c>.</summary>
    public IReadOnlyDictionary<string, ModelledVolume> Volumes { get; }

    /// <summary>The TLS options of the user <c>app</c>; null without users.</summary>
    public SslClientAuthenticationOptions? AppTls { get; }

    /// <summary>The members that it began with.</summary>
    public IReadOnlyList<BenchServer> Members { get; }

    /// <summary>The timestamp of the last <see cref="Launch"/>.</summary>
    public long LaunchedAt { get; private set; }

    /// <summary>The current leader. Throws if there is none.</summary>
    public BenchServer Leader => Running.First(static member => member.IsLeader);

    public BenchServer Follower => Running.First(static member => !member.IsLeader);

    /// <summary>The total user and system CPU time of the running members.</summary>
    public TimeSpan Cpu => TimeSpan.FromTicks(Running.Sum(member => member.Cpu.Ticks));

    public double RssMB => Running.Sum(member => member.RssMB);

    private IEnumerable<BenchServer> Running => Members.Where(member => member.IsRunning);

    /// <summary>Starts all members, on their existing data if they have any.</summary>
    public void Launch()
    {
        LaunchedAt = Stopwatch.GetTimestamp();
        Members.ToList().ForEach(static member => member.Restart());
    }

    /// <summary>Waits until each member accepts writes. With users, it then enables them, and <c>app</c> owns all keys.</summary>
    public void WaitUntilReady()
    {
        Members.ToList().ForEach(static member => member.WaitUntilWritable());
        if (AppTls is not null)
        {
            Members[0].Member.EnableAuthAsync().GetAwaiter().GetResult();
            Members[0].Call("Auth/RoleGrantPermission", V3AuthSetup.Permission("app", "\0", "\0"));
        }
    }

    /// <summary>Transfers the leadership to the first member.</summary>
    public void LeadAtFirst()
    {
        if (Leader is var leader && leader != Members[0])
        {
            var header = ProtoField.Find(Members[0].Call("Maintenance/Status", []), field: 1).Bytes;
            leader.Call("Maintenance/MoveLeader", ProtoField.Number(field: 1, ProtoField.Find(header, field: 2).Number));
            Members[0].WaitUntil(() => Members[0].IsLeader);
        }
    }

    /// <summary>Sends SIGTERM to all members at once and waits until they have exited.</summary>
    public void Stop() => Task.WaitAll(Members.Select(static member => member.Member.StopAsync()));

    /// <summary>Blocks until a write succeeds on any member.</summary>
    public void WaitUntilAnyWritable()
    {
        while (!Running.Any(static member => member.TryWrite(WriteTimeout)))
        {
            Thread.Sleep(millisecondsTimeout: 1);
        }
    }

    public void Dispose()
    {
        Processes.Dispose();
        Volumes.Values.ToList().ForEach(static volume => volume.Dispose());
        Directory.Delete(_folder, recursive: true);
    }
}
