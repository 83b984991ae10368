using Netcd.Server.Backup.Archiving;

namespace Netcd.Agent;

/// <summary>Finds out whether etcd has v2 keys. Neither a watch nor a snapshot has those, so the backup would be incomplete.</summary>
internal sealed class V2KeysProbe(AgentContext agent)
{
    /// <summary>etcd's usual alerts count a refused request, so an etcd without such keys is asked rarely.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(5);

    private readonly Deadline _next = new(agent.Time);

    /// <summary>Returns the last response. While there are keys, each call asks, so that the report ends with them.</summary>
    public async Task<bool> HasKeysAsync(IEtcdConnection etcd, CancellationToken cancellationToken)
    {
        var hadKeys = agent.Progress.Read().LacksV2Keys;
        if (!_next.IsDue)
        {
            return hadKeys;
        }

        var hasKeys = await etcd.HasV2KeysAsync(cancellationToken);
        _next.Set(hasKeys switch { true => TimeSpan.Zero, false => Interval, null => RetryDelay });
        agent.Progress.Update(status => status with { LacksV2Keys = hasKeys ?? hadKeys });
        if (hasKeys == true && !hadKeys)
        {
            AgentLog.AgentLacksV2Keys(agent.Logger, etcd.Endpoint);
        }

        return hasKeys ?? hadKeys;
    }
}
