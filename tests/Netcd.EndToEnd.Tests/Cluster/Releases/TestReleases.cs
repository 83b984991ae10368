using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Releases;

/// <summary>The etcd releases that <c>eng/checks/replace/run.sh</c> names. Both are Debian's 3.5 by default.</summary>
internal static class TestReleases
{
    public static EtcdRelease Etcd { get; } = EtcdRelease.FromVariable("NETCD_ETCD") ?? EtcdRelease.Debian35();

    /// <summary>The target of a downgrade.</summary>
    public static EtcdRelease Previous { get; } = EtcdRelease.FromVariable("NETCD_PREVIOUS_ETCD") ?? EtcdRelease.Debian35();

    /// <summary>Runs a tool that must succeed, and returns its output.</summary>
    public static async Task<string> RunAsync(string tool, params string[] arguments)
    {
        var result = await ChildProcess.RunAsync(tool, arguments, new Dictionary<string, string>());
        Assert.True(result.Status == 0, $"{tool} {string.Join(' ', arguments)}: {result.Status}\n{result.Output}{result.Errors}");
        return result.Output;
    }
}
