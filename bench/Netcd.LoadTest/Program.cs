using Netcd.LoadTest;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Volumes;
using Netcd.LoadTest.Workloads;
using Netcd.LoadTest.Workloads.Crowd;

if (args is [CrowdWorkload.ChildCommand, ..])
{
    return CrowdWorkload.RunChild(args);
}

if (args is [VolumeServer.ChildCommand, var image, var mountPoint, var limits])
{
    return VolumeServer.RunChild(image, mountPoint, limits);
}

// Poll all sockets and run their completions inline on one thread. The load generator must use less CPU than the servers.
Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS", "1");
Environment.SetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT", "1");

LoadTestOptions options;
IReadOnlyList<string> names;
try
{
    options = LoadTestOptions.Parse(args);
    names = options.Choose([.. AllWorkloads.Create(options).Select(workload => workload.Name)]);
}
catch (ArgumentException exception)
{
    Console.Error.WriteLine($"{exception.Message}\n{LoadTestOptions.Usage}");
    return 2;
}

if (options.ListOnly)
{
    Console.WriteLine(string.Join('\n', names));
    return 0;
}

var workFolder = Path.Combine(Path.GetTempPath(), $"netcd-load-test-{Environment.ProcessId}");
AppDomain.CurrentDomain.ProcessExit += (_, _) =>
{
    try
    {
        Directory.Delete(workFolder, recursive: true);
    }
    catch (IOException)
    {
        // The folder does not exist, or a server that exits with this process is still writing.
    }
};

options = options with { Followers = BenchBinaries.ReleaseOf(options.Followers)?.Server.Path ?? options.Followers };
using var netcd = Side("netcd", options, static () => BenchBinaries.Publish("Netcd", "netcd"), v3Default: null);
using var etcd = Side(
    "etcd", options with { Netcd = options.Etcd, HeapMiB = null, HasBackup = false, Followers = null }, BenchBinaries.InstallEtcd,
    static () => BenchBinaries.InstallEtcd35("etcd"));
var isValid = true;
Console.WriteLine(WorkloadComparison.Header);
foreach (var workload in AllWorkloads.Create(options).Where(workload => names.Contains(workload.Name)))
{
    var comparison = new WorkloadComparison(workload.Name);
    for (var round = 0; round < options.Rounds; round++)
    {
        Console.Error.WriteLine($"{workload.Name}: round {round + 1} of {options.Rounds}");
        if (options.IsAlone)
        {
            comparison.AddAlone(workload.Measure(netcd));
            continue;
        }

        var first = workload.Measure(round % 2 == 0 ? netcd : etcd);
        var second = workload.Measure(round % 2 == 0 ? etcd : netcd);
        comparison.Add(netcd: round % 2 == 0 ? first : second, etcd: round % 2 == 0 ? second : first);
    }

    foreach (var row in comparison.Rows())
    {
        Console.WriteLine(row);
    }

    isValid &= comparison.IsValid;
}

return isValid ? 0 : 1;

BenchTarget Side(string name, LoadTestOptions side, Func<string> byDefault, Func<string>? v3Default) =>
    new(name, BenchBinaries.ReleaseOf(side.Netcd)?.Server.Path ?? side.Netcd ?? byDefault(), side, workFolder)
    {
        V3Command = side.Netcd is null ? v3Default : null,
    };
