namespace Netcd.TestKit.Histories;

public enum OutcomeKind
{
    /// <summary>No response, or an inconclusive one. The operation has taken effect, will take effect, or never will.</summary>
    Unknown,

    Done,

    /// <summary>Rejected because the key did not exist (100).</summary>
    NotFound,

    /// <summary>Rejected because the key existed (105).</summary>
    AlreadyExists,

    /// <summary>Rejected because the key had a different value or index (101).</summary>
    CompareFailed,
}

/// <summary>The outcome of an operation as the client observed it.</summary>
public sealed record Outcome
{
    public static readonly Outcome Unknown = new() { Kind = OutcomeKind.Unknown };

    public required OutcomeKind Kind { get; init; }

    /// <summary>The modifiedIndex of a write, or 0 if not reported.</summary>
    public ulong Index { get; init; }

    /// <summary>The state of the key just before the operation, or null if not reported. For a read, this is its result.</summary>
    public KeyState? Before { get; init; }

    /// <summary>The store index when the operation took effect (<c>X-Etcd-Index</c>), or 0 if not reported.</summary>
    public ulong StoreIndex { get; init; }

    /// <summary>A read that found a value.</summary>
    public static Outcome Found(string value, ulong modifiedIndex) =>
        new() { Kind = OutcomeKind.Done, Before = new KeyState(IsPresent: true, value, modifiedIndex) };

    /// <summary>A read or conditional write that did not find the key.</summary>
    public static Outcome Missing() => new() { Kind = OutcomeKind.NotFound, Before = KeyState.Absent };

    /// <summary>A successful write at an index (0 if not reported).</summary>
    public static Outcome Written(ulong index) => new() { Kind = OutcomeKind.Done, Index = index };

    public override string ToString()
    {
        var index = Index == 0 ? "" : $" at {Index}";
        var before = Before is { } state ? $", there was {state}" : "";
        return $"{Kind}{index}{before}{(StoreIndex == 0 ? "" : $" (store at {StoreIndex})")}";
    }
}

/// <summary>The known state of a key at one instant.</summary>
/// <param name="IsPresent">Whether the key exists.</param>
/// <param name="Value">Its value, or null if not reported or absent.</param>
/// <param name="ModifiedIndex">The index of its last write, or 0 if not reported or absent.</param>
public readonly record struct KeyState(bool IsPresent, string? Value, ulong ModifiedIndex)
{
    public static readonly KeyState Absent = new(IsPresent: false, Value: null, ModifiedIndex: 0);

    public override string ToString() =>
        IsPresent ? $"{Value ?? "something"}{(ModifiedIndex == 0 ? "" : $" of {ModifiedIndex}")}" : "nothing";
}
