using Netcd.LoadTest.Http;

namespace Netcd.LoadTest.Servers;

/// <summary>A three-member cluster on this machine.</summary>
internal sealed class ServerCluster : IDisposable
{
    private const int MemberCount = 3;

    private static readonly TimeSpan WriteTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>Starts the members and waits until each accepts writes.</summary>
    public ServerCluster(string command, string folder, bool usesTls)
        : this(MemberSpec.ForCluster(MemberCount).Select(spec => new BenchServer(command, Path.Combine(folder, spec.Name), spec, usesTls)))
    {
    }

    /// <summary>Waits until each member accepts writes.</summary>
    public ServerCluster(IEnumerable<BenchServer> members)
    {
        Members = [.. members];
        foreach (var member in Members)
        {
            member.WaitUntilWritable();
        }
    }

    public IReadOnlyList<BenchServer> Members { get; }

    /// <summary>The current leader. Throws if there is none.</summary>
    public BenchServer Leader => Running.First(IsLeader);

    public BenchServer Follower => Running.First(member => !IsLeader(member));

    /// <summary>The total user and system CPU time of the running members.</summary>
    public TimeSpan Cpu => TimeSpan.FromTicks(Running.Sum(member => member.Cpu.Ticks));

    public double RssMB => Running.Sum(member => member.RssMB);

    private IEnumerable<BenchServer> Running => Members.Where(member => member.IsRunning);

    /// <summary>Sends SIGTERM to all members at once and waits until they have exited.</summary>
    public void Stop()
    {
        foreach (var member in Members)
        {
            member.Terminate();
        }

        foreach (var member in Members)
        {
            member.WaitForExit();
        }
    }

    /// <summary>Restarts all members on their existing data.</summary>
    public void Restart()
    {
        foreach (var member in Members)
        {
            member.Restart();
        }
    }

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
        foreach (var member in Members)
        {
            member.Dispose();
        }
    }

    public static bool IsLeader(BenchServer member)
    {
        using var client = new BlockingHttpClient(member.Endpoint);
        return client.GetText("/v2/stats/self").Contains("\"StateLeader\"", StringComparison.Ordinal);
    }
}
