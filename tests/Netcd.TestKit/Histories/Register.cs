namespace Netcd.TestKit.Histories;

internal enum Presence
{
    Absent,
    Present,

    /// <summary>Not known yet, because the examined window starts in the middle of a history.</summary>
    Unknown,
}

/// <summary>The sequential model of one key: its state after a sequence of operations.</summary>
/// <param name="Presence">Whether the key exists.</param>
/// <param name="Value">The value, interned as a number (see <see cref="SearchStep"/>).</param>
/// <param name="Index">The index of its last write, or 0 if that write had no response and has not been observed yet.</param>
/// <param name="After">An exclusive lower bound of <see cref="Index"/> while that is unknown.</param>
/// <param name="Floor">Every later write has a higher index than this.</param>
/// <param name="MayExpire">Whether the key may disappear without a client operation.</param>
internal readonly record struct Register(Presence Presence, int Value, ulong Index, ulong After, ulong Floor, bool MayExpire)
{
    public const int UnknownValue = 0;

    public static readonly Register Empty = new(Presence.Absent, UnknownValue, Index: 0, After: 0, Floor: 0, MayExpire: false);
    public static readonly Register Unconstrained = Empty with { Presence = Presence.Unknown };

    /// <summary>Returns the state after an operation, or null if its outcome is impossible in this state.</summary>
    public Register? Apply(in SearchStep step)
    {
        if (step.SeenPresence is { } seen)
        {
            return Observe(step, seen) is { } state ? state.ApplyOutcome(step) : null;
        }

        // The response says nothing about presence. A key with a TTL may or may not have expired; try the unexpired case first.
        return ApplyOutcome(step) ?? (MayExpire && Presence == Presence.Present ? Expire().ApplyOutcome(step) : null);
    }

    private Register Expire() => Empty with { Floor = Floor };

    // Checks the key state in the response against the model, and adds it to what is known.
    private Register? Observe(in SearchStep step, Presence seen)
    {
        if (seen == Presence.Absent)
        {
            return Presence switch
            {
                Presence.Absent => this,
                Presence.Present => MayExpire ? Expire() : null,
                _ => Expire(),
            };
        }

        return Presence == Presence.Absent ? null : Refine(step.SeenValue, step.SeenIndex);
    }

    // Requires the key to exist with this value and index, where they are reported.
    private Register? Refine(int value, ulong index)
    {
        if (!Agree(Value, value) || !Agree(Index, index) || (Index == 0 && index != 0 && index <= After))
        {
            return null;
        }

        return this with
        {
            Presence = Presence.Present,
            Value = Math.Max(Value, value),
            Index = Math.Max(Index, index),
            After = index == 0 ? After : 0,
            Floor = Math.Max(Floor, index),
        };
    }

    private Register? ApplyOutcome(in SearchStep step)
    {
        var state = this;
        if (step.StoreIndex != 0)
        {
            if (step.StoreIndex < Floor)
            {
                return null;
            }

            // For a write, the store index is its own index. For a read, it is the last index that the read could see.
            state = step.IsSuccessfulWrite ? state : state with { Floor = step.StoreIndex };
        }

        return step.Outcome switch
        {
            OutcomeKind.Done => state.AssumeCondition(step) is { } fit ? fit.ApplyWrite(step) : null,
            OutcomeKind.NotFound => Presence == Presence.Present ? null : state with { Presence = Presence.Absent },
            OutcomeKind.AlreadyExists => Presence == Presence.Absent ? null : state with { Presence = Presence.Present },
            OutcomeKind.CompareFailed =>
                Presence == Presence.Absent || CertainlyMatches(step) ? null : state with { Presence = Presence.Present },
            _ => throw new ArgumentOutOfRangeException(nameof(step)),
        };
    }

    // Returns the state refined by the operation's condition, or null if the condition cannot hold.
    private Register? AssumeCondition(in SearchStep step) => step.Kind switch
    {
        OperationKind.Get or OperationKind.Set => this,
        OperationKind.Create => Presence == Presence.Present ? null : this,
        OperationKind.Update or OperationKind.Refresh or OperationKind.Delete => Presence == Presence.Absent ? null : this,
        OperationKind.CompareAndSwap or OperationKind.CompareAndDelete =>
            Presence == Presence.Absent ? null : Refine(step.ExpectedValue, step.ExpectedIndex),
        _ => throw new ArgumentOutOfRangeException(nameof(step)),
    };

    private Register? ApplyWrite(in SearchStep step)
    {
        if (!step.IsSuccessfulWrite)
        {
            return this;
        }

        if (step.Index != 0 && step.Index <= Floor)
        {
            return null;
        }

        return new Register(
            step.Removes ? Presence.Absent : Presence.Present,
            step.Removes ? UnknownValue : step.Kind == OperationKind.Refresh ? Value : step.Value,
            step.Removes ? 0 : step.Index,
            After: step.Removes || step.Index != 0 ? 0 : Floor,
            Math.Max(Floor, step.Index),
            step.Expires);
    }

    private bool CertainlyMatches(in SearchStep step) =>
        Presence == Presence.Present
        && (step.ExpectedValue == UnknownValue || Value == step.ExpectedValue)
        && (step.ExpectedIndex == 0 || Index == step.ExpectedIndex);

    private static bool Agree(int known, int reported) => known == UnknownValue || reported == UnknownValue || known == reported;

    private static bool Agree(ulong known, ulong reported) => known == 0 || reported == 0 || known == reported;
}
