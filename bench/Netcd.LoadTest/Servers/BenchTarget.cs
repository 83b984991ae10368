using Netcd.LoadTest.Volumes;
using Netcd.TestKit.Certificates;

namespace Netcd.LoadTest.Servers;

/// <summary>One of the two server programs being compared.</summary>
/// <param name="name">The prefix of its folder names.</param>
/// <param name="command">The program and its first arguments, in shell syntax.</param>
/// <param name="options">The options of this side.</param>
/// <param name="workFolder">The parent of its folders.</param>
/// <param name="isV3">Whether its prepared servers hold v3 keys.</param>
internal sealed class BenchTarget(string name, string command, LoadTestOptions options, string workFolder, bool isV3 = false) : IDisposable
{
    /// <summary>The number of keys under <see cref="Prefix"/> in a prepared server.</summary>
    public const int PreparedKeys = 10_000;

    public const int ValueBytes = 256;

    public const string Prefix = "bench";

    private readonly Dictionary<string, ServerProgram> _programs = [];
    private BenchServer? _shared;
    private ServerCluster? _sharedCluster;
    private BenchTarget? _v3;
    private int _folderCount;

    public string Command => command;

    public LoadTestOptions Options => options;

    /// <summary>Provides the command of <see cref="V3"/>, if that is another program.</summary>
    public Func<string>? V3Command { get; init; }

    /// <summary>The target of the v3 workloads.</summary>
    public BenchTarget V3 => _v3 ??= new($"{name}-v3", V3Command?.Invoke() ?? command, options, workFolder, isV3: true);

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
                _sharedCluster.Members.ToList().ForEach(Prepare);
            }

            return _sharedCluster;
        }
    }

    /// <summary>Starts a server on an empty data directory, or the leader of three. It waits only if there is more to set up.</summary>
    public BenchServer Start(params string[] flags)
    {
        if (options.MemberCount > 1 || options.HasUsers)
        {
            return StartCluster(shape => shape with { ExtraFlags = flags }, options.MemberCount).Leader;
        }

        var cluster = Create(shape => shape with { ExtraFlags = flags }, memberCount: 1);
        cluster.Launch();
        return cluster.Members[0];
    }

    /// <summary>Starts members on empty data directories and waits until they accept writes.</summary>
    public ServerCluster StartCluster(Func<ProcessClusterOptions, ProcessClusterOptions>? adjust = null, int memberCount = 3)
    {
        var cluster = Create(adjust ?? (static shape => shape), memberCount);
        cluster.Launch();
        cluster.WaitUntilReady();
        if (options.Followers is not null)
        {
            cluster.LeadAtFirst();
        }

        return cluster;
    }

    /// <summary>Sets up a cluster as the options ask, with a workload's adjustments.</summary>
    public ServerCluster Create(Func<ProcessClusterOptions, ProcessClusterOptions> adjust, int memberCount)
    {
        var folder = Directory.CreateDirectory(NewFolder()).FullName;
        var authority = options.UsesTls && !options.UsesMutualTls ? new TestAuthority("ca", folder) : null;
        string[] tls = authority?.Issue("server") is { } files ? ["--cert-file", files.CertFile, "--key-file", files.KeyFile] : [];
        string[] commands = [command, .. Enumerable.Repeat(options.Followers ?? command, memberCount - 1)];
        var volumes = new Dictionary<string, ModelledVolume>();
        var shape = adjust(new ProcessClusterOptions
        {
            Programs = [.. commands.Select(ProgramOf)],
            UsesV2 = commands.All(one => ProgramOf(one).Arguments.Contains("--enable-v2")),
            DataDirectoryOf = CreateDataDirectory,
            ClientTls = authority?.ClientOptions(client: null),
            CertificatesBy = options.UsesMutualTls ? BenchBinaries.Netcdctl(options) : null,
            HasUsers = options.HasUsers,
            BackupUrl = options.HasBackup ? $"{folder}/backup" : null,
            Latency = options.RoundTrip / 2,
            SyncDelay = options.SyncDelay,
        });
        return new ServerCluster(shape with { Configure = member => shape.Configure(Configure(member, folder, tls)) }, folder, volumes);

        string CreateDataDirectory(string member)
        {
            var own = Directory.CreateDirectory($"{folder}/{member}").FullName;
            if (options.Volume is { } limits)
            {
                volumes[member] = new ModelledVolume(own, limits, options.FileSystem);
            }

            return $"{own}/data";
        }
    }

    /// <summary>Starts a server, loads its keys and warms it up.</summary>
    public BenchServer StartPrepared()
    {
        var server = Start();
        server.WaitUntilWritable();
        Prepare(server);
        return server;
    }

    /// <summary>Loads keys into a server and warms it up, so that JIT compilation is done.</summary>
    public void Prepare(BenchServer server) => (isV3 ? ServerWarmup.RunV3 : (Action<BenchServer>)ServerWarmup.RunV2)(server);

    public string NewFolder() => Path.Combine(workFolder, $"{name}-{++_folderCount}");

    public void Dispose()
    {
        _shared?.Dispose();
        _sharedCluster?.Dispose();
        _v3?.Dispose();
    }

    /// <summary>A shell gets the program's "path", which is a command. It sends the log to a file, so this process reads none.</summary>
    private ServerOptions Configure(ServerOptions member, string folder, string[] tls) => member with
    {
        Launcher = [.. member.Launcher, "/bin/sh", "-c", $"exec >>'{folder}/{member.Name}/log' 2>&1; eval \"exec $0 \\\"\\$@\\\"\""],
        HeartbeatMs = ServerOptions.DefaultMs,
        ElectionMs = ServerOptions.DefaultMs,
        HeapMiB = options.HeapMiB,
        Extra = [.. member.Extra, .. tls],
    };

    public ServerProgram ProgramOf(string line)
    {
        if (!_programs.TryGetValue(line, out var program))
        {
            string[] v2 = BenchBinaries.ServesV2(line) ? ["--enable-v2"] : [];
            string[] v3 = isV3 && BenchBinaries.SupportsFlag(line, "--enable-v3") ? ["--enable-v3"] : [];
            // A settings file replaces the command line, so the harness must know the flags.
            var (path, rest) = options.UsesMutualTls ? BenchBinaries.Split(line) : (line, "");
            string[] flags = rest is "" ? [] : BenchBinaries.Shell($"printf '%s\\n' {rest}").Split('\n')[..^1];
            _programs[line] = program = new($"{(BenchBinaries.IsEtcd(line) ? "etcd" : "netcd")}: {line}", path, [.. flags, .. v2, .. v3]);
        }

        return program;
    }
}
