using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Roles;

namespace Netcd.Simulation.Checks.V3;

/// <summary>Replays the committed log on an <see cref="AuthModel"/>, and checks members, responses and stored values against it.</summary>
internal sealed class AuthChecks
{
    private readonly List<(ulong From, AuthModel Model, string Text)> _states = [(0, new AuthModel(), new AuthModel().ToString())];
    private readonly Dictionary<string, (string User, KeyAccess[] Needs)> _writes = []; // By their unique value.
    private readonly HashSet<string> _permittedValues = [];
    private readonly Dictionary<string, (V3AuthState State, string Text)> _seen = []; // By member.
    private readonly Dictionary<(string Member, ulong Index), Entry> _proposed = [];
    private ulong _committed;

    public AuthModel Current => _states[^1].Model;

    /// <summary>The highest index that any member has applied.</summary>
    public ulong Applied { get; private set; }

    public long Changes => _states.Count - 1;

    /// <summary>The number of users' requests that succeeded while authentication was on.</summary>
    public long Allowed { get; private set; }

    public long Denied { get; private set; }

    public void Observe(string name, RaftNode node, V3AuthState state)
    {
        while (_committed < Math.Min(node.CommitIndex, node.Last.Index))
        {
            var entry = _committed < node.Compacted.Index ? _proposed[(name, _committed + 1)] : node.EntryAt(_committed + 1);
            OnCommitted(entry.Type == EntryType.Normal && !entry.Data.IsEmpty ? V3CommandCodec.Decode(entry.Data) : null);
        }

        RecordProposed(name, node);
        OnState(name, node.AppliedIndex, state);
    }

    /// <summary>A leader may commit, apply and compact an entry in one iteration.</summary>
    private void RecordProposed(string name, RaftNode node)
    {
        for (var index = Math.Max(_committed, node.Compacted.Index) + 1; node.Role == RaftRole.Leader && index <= node.Last.Index; index++)
        {
            _proposed[(name, index)] = node.EntryAt(index);
        }
    }

    /// <summary>Replays the next entry of the log. The command is null if it is no v3 entry.</summary>
    public void OnCommitted(V3Command? command)
    {
        _committed++;
        if (command is V3Command.AuthChange { Change: var change } && Current.Apply(change, command.Caller.User) is var next
            && !ReferenceEquals(next, Current))
        {
            _states.Add((_committed, next, next.ToString()));
        }

        var request = (command as V3Command.Keys)?.Request;
        if ((request is TxnRequest { Success: [var first, ..] } ? first : request) is PutRequest put
            && Encoding.UTF8.GetString(put.Value.Span) is var value
            && _writes.TryGetValue(value, out var write) && Current.Allows(write.User, write.Needs))
        {
            _permittedValues.Add(value);
        }
    }

    /// <summary>Checks a member's users and roles. After a restart, they may be ahead of its applied index.</summary>
    public void OnState(string name, ulong applied, V3AuthState state)
    {
        Applied = Math.Max(Applied, applied);
        if (!_seen.TryGetValue(name, out var seen) || seen.State != state)
        {
            _seen[name] = seen = (state, AuthModel.Of(state).ToString());
        }

        if (_states.FindLastIndex(known => known.Text == seen.Text) < PositionAt(applied))
        {
            throw new SimulationFailedException(
                Rule.EqualAuthStates, $"at index {applied} {name} has {seen.Text}, and the log yields {_states[PositionAt(applied)].Text}");
        }
    }

    /// <summary>Records who is about to write a value, and what its request needs.</summary>
    public void OnWrite(string value, string user, KeyAccess[] needs) => _writes.Add(value, (user, needs));

    /// <summary>Checks that a state since an index justifies a success or a denial.</summary>
    public void OnResponse(string user, KeyAccess[] needs, bool isAllowed, ulong since)
    {
        if (!_states.Skip(PositionAt(since)).Any(state => state.Model.Allows(user, needs) == isAllowed))
        {
            throw new SimulationFailedException(
                Rule.PermissionsHold,
                $"{user} was {(isAllowed ? "allowed" : "denied")} {string.Join(", ", needs.AsEnumerable())}, against every state from "
                    + $"index {since} up to {Current}");
        }

        Allowed += isAllowed && Current.IsEnabled ? 1 : 0;
        Denied += isAllowed ? 0 : 1;
    }

    /// <summary>Checks that each stored value was permitted at its entry's index, whether or not a client got a response.</summary>
    public void AtEnd(IEnumerable<V3KeyState> changes)
    {
        if (changes.FirstOrDefault(change => _writes.ContainsKey(change.Value ?? "") && !_permittedValues.Contains(change.Value!))
            is { } forbidden)
        {
            throw new SimulationFailedException(Rule.PermissionsHold, $"{forbidden} was written without the permission");
        }
    }

    private int PositionAt(ulong index) => _states.FindLastIndex(state => state.From <= index);
}
