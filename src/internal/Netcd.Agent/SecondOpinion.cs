namespace Netcd.Agent;

/// <summary>Tells a damaged member from a restored cluster, or from a wrong backup: only then does a second member differ too.</summary>
internal sealed class SecondOpinion(AgentContext agent)
{
    private (string Endpoint, string Difference, bool IsReported)? _suspect;

    /// <summary>Takes note of a member that differs from the backup.</summary>
    /// <param name="endpoint">The member.</param>
    /// <param name="difference">A clause.</param>
    /// <param name="mayBeRestore">Whether etcd may have been restored. If two members differ, that is then no fault.</param>
    /// <returns>What to throw to reach the next member; null if the backup must follow this one.</returns>
    public EtcdException? Suspect(string endpoint, string difference, bool mayBeRestore)
    {
        var first = _suspect;
        var asksNext = first is null && agent.Options.Members.Count > 1;
        var isFault = !mayBeRestore || (!asksNext && (first is null || first.Value.Endpoint == endpoint));
        if (isFault && first is not { IsReported: true })
        {
            Report(endpoint, difference);
        }

        _suspect = asksNext ? (endpoint, difference, isFault) : null;
        return asksNext ? new EtcdException($"{endpoint} has other keys than the backup: {difference}") : null;
    }

    /// <summary>Takes note of a snapshot that has the keys of the backup.</summary>
    public void OnAgreement()
    {
        if (_suspect is (var endpoint, var difference, IsReported: false))
        {
            Report(endpoint, difference);
        }

        _suspect = null;
    }

    public void Report(string endpoint, string difference)
    {
        AgentLog.AgentDiffers(agent.Logger, endpoint, difference);
        agent.Progress.Update(static status => status with { Differences = status.Differences + 1 });
        agent.Progress.OnDisproved();
    }
}
