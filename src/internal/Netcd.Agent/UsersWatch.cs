using Netcd.Server.Backup.Archiving;

namespace Netcd.Agent;

/// <summary>Asks etcd whether its users and roles have changed. No watch reports that, and only a snapshot has the passwords.</summary>
internal sealed class UsersWatch(AgentContext agent, SnapshotTaker taker)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(5);

    private (UsersVersion Version, long TimeMs)? _last;

    /// <summary>A series of changes gets fewer and fewer snapshots.</summary>
    public Backoff Snapshots { get; } = new(agent.Time, PollInterval, PauseMax, calmTime: 2 * PauseMax);

    /// <summary>Whether a change waits for a snapshot, and may have one.</summary>
    public bool NeedsSnapshot => Snapshots.IsDue && _last is var (version, timeMs) && version != taker.UsedUsers
        && timeMs > agent.Progress.Read().LastSnapshotMs;

    /// <summary>Polls until the connection fails, which its feed reports.</summary>
    public async Task RunAsync(IEtcdConnection etcd, CancellationToken cancellationToken)
    {
        while (true)
        {
            var nowMs = agent.Archive.NowMs;
            if (await taker.ReadUsersAsync(etcd, _last?.Version ?? taker.UsedUsers, cancellationToken) is { } version)
            {
                _last = (version, nowMs);
                agent.Progress.Update(status => version == taker.UsedUsers ? status with { UsersMs = nowMs } : status);
            }

            await Task.Delay(PollInterval, agent.Time, cancellationToken);
        }
    }
}
