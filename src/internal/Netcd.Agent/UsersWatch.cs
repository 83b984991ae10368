using Netcd.Server.Backup.Archiving;

namespace Netcd.Agent;

/// <summary>Asks etcd whether its users and roles have changed. No watch reports that, and only a snapshot has the passwords.</summary>
internal sealed class UsersWatch(AgentContext agent, SnapshotTaker taker)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMinutes(5);

    private readonly Deadline _snapshot = new(agent.Time);
    private readonly Deadline _calm = new(agent.Time);
    private (UsersVersion Version, long TimeMs)? _last;
    private TimeSpan _pause;

    /// <summary>Whether a change waits for a snapshot, and may have one.</summary>
    public bool NeedsSnapshot => _snapshot.IsDue && _last is var (version, timeMs) && version != taker.UsedUsers
        && timeMs > agent.Progress.Read().LastSnapshotMs;

    /// <summary>A series of changes gets fewer and fewer snapshots.</summary>
    public void OnSnapshot()
    {
        _pause = _calm.IsDue ? PollInterval : TimeSpan.FromTicks(Math.Min(2 * _pause.Ticks, PauseMax.Ticks));
        _snapshot.Set(_pause);
        _calm.Set(2 * PauseMax);
    }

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
