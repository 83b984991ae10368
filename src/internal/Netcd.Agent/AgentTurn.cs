using Netcd.Server.Backup.Archive;

namespace Netcd.Agent;

/// <summary>An agent's right to write the backup of one cluster. It needs no conditional write.</summary>
/// <remarks>
/// The turn with the highest number counts. A newcomer asks its holder, and takes the next number only if no answer comes. That can
/// depose a holder that is merely slow, so safety rests on the numbers alone: each entry's index begins with that of its turn. Readers
/// follow the highest index, and so never see the segment that a deposed agent may still upload.
/// </remarks>
internal sealed class AgentTurn : IAsyncDisposable
{
    private const int EntryBits = 36;
    private const string Note = "turn";
    private const string Asked = ".asked";
    private const string Answered = ".answered";

    /// <summary>A holder that fails for longer gives no answer. The newcomer may reach a member, or have a better disk.</summary>
    private static readonly TimeSpan FailingMax = TimeSpan.FromSeconds(30);

    private readonly AgentContext _agent;
    private readonly string _name;
    private readonly CancellationTokenSource _end = new();
    private readonly Task _keeping;
    private ulong _lastIndex;
    private long _checkedAt;
    private volatile bool _isLost;
    private volatile string _failure = "the object store does not respond.";

    private AgentTurn(AgentContext agent, ulong cluster, string name, long checkedAt)
    {
        (_agent, Cluster, _name, _checkedAt) = (agent, cluster, name, checkedAt);
        _lastIndex = BaseName.FirstAgentIndex | (NumbersOf(name).Turn << EntryBits);
        _keeping = KeepAsync();
    }

    public ulong Cluster { get; }

    /// <summary>Whether another agent has taken over, or somebody has emptied the object store.</summary>
    public bool IsLost => _isLost;

    /// <summary>Returns null while another agent holds the turn.</summary>
    public static async Task<AgentTurn?> TakeAsync(AgentContext agent, ulong cluster, CancellationToken cancellationToken)
    {
        var holder = await agent.Threads.CallAsync(() => FindHolder(List(agent, cluster)));
        if (holder is not null && NumbersOf(holder).Agent != (ulong)agent.Folder.ReadNote(Note)
            && (await IsSeenAsync(agent, cluster) || await IsAnsweredAsync(agent, cluster, holder, cancellationToken)))
        {
            return null;
        }

        var startedAt = agent.Time.GetTimestamp();
        return await agent.Threads.CallAsync(() => Succeed(agent, cluster, holder)) is { } name
            ? new AgentTurn(agent, cluster, name, startedAt)
            : null;
    }

    /// <summary>Returns the index for the next entry. It is above <paramref name="last"/>, and above those of earlier turns.</summary>
    public ulong NextIndex(ulong last) => _lastIndex = Math.Max(_lastIndex, last) + 1;

    /// <summary>Throws unless a listing has lately shown that this turn counts.</summary>
    public void RequireChecked()
    {
        if (IsLost || _agent.Time.GetElapsedTime(Volatile.Read(ref _checkedAt)) > 2 * _agent.Options.Archive.CheckInterval)
        {
            throw new IOException(_failure);
        }
    }

    /// <summary>Throws unless this turn counts now. A successor will then find all that was uploaded before. It blocks.</summary>
    public void Check()
    {
        var startedAt = _agent.Time.GetTimestamp();
        var names = List(_agent, Cluster);
        if (FindHolder(names) != _name)
        {
            _failure = names.Contains(_name) || FindHolder(names) is not null
                ? "another agent has taken over."
                : $"the backup's object {_name} was deleted.";
            _isLost = true;
            throw new ArchiveException(_failure);
        }

        Volatile.Write(ref _checkedAt, startedAt);
        var questions = names.Where(
            name => name.StartsWith(_name, StringComparison.Ordinal) && name.EndsWith(Asked, StringComparison.Ordinal));
        foreach (var answer in questions.Select(static name => name[..^Asked.Length] + Answered).Except(names))
        {
            if (_agent.Progress.FailingFor < FailingMax)
            {
                Create(_agent, answer);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        _end.CancelHere();
        await _keeping.ConfigureAwait(AgentContext.IgnoreFailure);
        _end.Dispose();
    }

    /// <summary>Questions that cannot be deleted would pile up. So the holder's heartbeat is enough there.</summary>
    private static async Task<bool> IsSeenAsync(AgentContext agent, ulong cluster) =>
        agent.KeepsQuestions && await agent.Threads.CallAsync(() => Heartbeat.IsFresh(agent.Archive, cluster));

    private static async Task<bool> IsAnsweredAsync(AgentContext agent, ulong cluster, string holder, CancellationToken cancellationToken)
    {
        var question = $"{holder}-{agent.Archive.NowMs:x16}-{agent.Options.Archive.NewId():x8}";
        await agent.Threads.Run(() => Create(agent, question + Asked));
        await Task.Delay(agent.Options.Archive.TrialTime, agent.Time, cancellationToken);
        return await agent.Threads.CallAsync(() =>
        {
            const long StaleMs = 60_000;
            var names = List(agent, cluster);
            var stale = $"{holder}-{agent.Archive.NowMs - StaleMs:x16}";
            agent.KeepsQuestions = !agent.Archive.TryDelete(names.Where(name => name.StartsWith(question, StringComparison.Ordinal)
                || (name.StartsWith($"{holder}-", StringComparison.Ordinal) && string.CompareOrdinal(name, stale) < 0)));
            return names.Contains(question + Answered) || FindHolder(names) != holder;
        });
    }

    /// <summary>Of two agents that take the same number, at least one sees the other, and gives up.</summary>
    private static string? Succeed(AgentContext agent, ulong cluster, string? holder)
    {
        var used = agent.Archive.ListAllBases().Where(name => name.Chain.Cluster == cluster && name.IsByAgent)
            .Select(static one => (one.Index - BaseName.FirstAgentIndex) >> EntryBits).Append(holder is null ? 0 : NumbersOf(holder).Turn);
        var number = used.Max() + 1;
        var id = agent.Options.Archive.NewId();
        var own = $"{FolderOf(cluster)}{number:x8}-{id:x8}";
        agent.Folder.WriteNote(Note, id);
        Create(agent, own);
        var others = List(agent, cluster).Where(name => !name.StartsWith(own, StringComparison.Ordinal)).ToList();
        if (FindHolder(others) is { } rival && NumbersOf(rival).Turn >= number)
        {
            agent.Archive.TryDelete([own]);
            return null;
        }

        agent.Archive.TryDelete(others);
        return own;
    }

    private static string FolderOf(ulong cluster) => $"agents/{cluster:x16}/";

    private static IReadOnlyList<string> List(AgentContext agent, ulong cluster) =>
        agent.Archive.Objects.List(FolderOf(cluster), after: "");

    private static string? FindHolder(IEnumerable<string> names) => names.LastOrDefault(static name =>
        ChainName.ReadNumbers(name) is [var cluster, var turn, var id] && name == $"{FolderOf(cluster)}{turn:x8}-{id:x8}");

    private static (ulong Turn, ulong Agent) NumbersOf(string name) =>
        ChainName.ReadNumbers(name) is [_, var turn, var id] ? (turn, id) : default;

    private static void Create(AgentContext agent, string name) =>
        agent.Archive.Objects.TryCreate(name, agent.Archive.Seal(name, content: []));

    private async Task KeepAsync()
    {
        var interval = _agent.Options.Archive.CheckInterval;
        for (var pause = interval; !IsLost;)
        {
            await Task.Delay(pause, _agent.Time, _end.Token);
            try
            {
                await _agent.Threads.Run(Check);
                pause = interval;
            }
            catch (IOException failure)
            {
                _failure = failure.Message;
                pause = interval / 5;
            }
        }
    }
}
