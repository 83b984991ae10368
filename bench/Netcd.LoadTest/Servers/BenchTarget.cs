namespace Netcd.LoadTest.Servers;

/// <summary>One of the two server programs being compared.</summary>
/// <param name="name">The prefix of its folder names.</param>
/// <param name="command">The program and its first arguments, in shell syntax.</param>
/// <param name="workFolder">The parent of its folders.</param>
/// <param name="prepare">Loads keys into a server and warms it up, so that JIT compilation is done.</param>
internal sealed class BenchTarget(string name, string command, string workFolder, Action<BenchServer> prepare) : IDisposable
{
    /// <summary>The number of keys under <see cref="Prefix"/> in a prepared server.</summary>
    public const int PreparedKeys = 10_000;

    public const int ValueBytes = 256;

    public const string Prefix = "bench";

    private const string V3Flag = "--enable-v3"; // etcd has no such flag: its v3 API is always on.

    private BenchServer? _shared;
    private ServerCluster? _sharedCluster;
    private BenchTarget? _v3;
    private int _serverCount;
    private bool _usesTls;

    public string Command => command;

    /// <summary>Provides the command of <see cref="V3"/>, if that is another program.</summary>
    public Func<string>? V3Command { get; init; }

    /// <summary>Whether the servers of <see cref="V3"/> get their gRPC calls over TLS.</summary>
    public bool V3UsesTls { get; init; }

    /// <summary>The target of the v3 workloads. Its prepared servers hold v3 keys.</summary>
    public BenchTarget V3 => _v3 ??= CreateV3(V3Command?.Invoke() ?? command);

    /// <summary>A prepared server that lasts for the whole run, for workloads that leave its state unchanged.</summary>
    public BenchServer Shared => _shared ??= StartPrepared();

    /// <summary>A shared cluster of three members, all warmed up.</summary>
    public ServerCluster SharedCluster
    {
        get
        {
            if (_sharedCluster is null)
            {
                _sharedCluster = StartCluster();
                foreach (var member in _sharedCluster.Members)
                {
                    Prepare(member);
                }
            }

            return _sharedCluster;
        }
    }

    /// <summary>Starts a server on an empty data directory.</summary>
    public BenchServer Start(string flags = "", MemberSpec? spec = null) =>
        new(command, NewFolder(), spec ?? MemberSpec.Standalone(), _usesTls, flags);

    /// <summary>Starts three members on empty data directories and waits until they accept writes.</summary>
    public ServerCluster StartCluster() => new(command, NewFolder(), _usesTls);

    /// <summary>Starts a server, loads its keys and warms it up.</summary>
    public BenchServer StartPrepared()
    {
        var server = Start();
        server.WaitUntilWritable();
        Prepare(server);
        return server;
    }

    /// <summary>Loads keys into a server and warms it up.</summary>
    public void Prepare(BenchServer server) => prepare(server);

    public string NewFolder() => Path.Combine(workFolder, $"{name}-{++_serverCount}");

    public void Dispose()
    {
        _shared?.Dispose();
        _sharedCluster?.Dispose();
        _v3?.Dispose();
    }

    private BenchTarget CreateV3(string program) => new(
        $"{name}-v3", BenchBinaries.SupportsFlag(program, V3Flag) ? $"{program} {V3Flag}" : program, workFolder, ServerWarmup.RunV3)
    {
        _usesTls = V3UsesTls,
    };
}
