namespace Netcd.TestKit.Histories;

/// <summary>An operation in the form that the search uses. Values are interned as numbers, and 0 means not reported.</summary>
internal readonly record struct SearchStep
{
    public required OperationKind Kind { get; init; }

    /// <summary>The outcome that the model must produce. An unknown outcome is only tried as a success.</summary>
    public required OutcomeKind Outcome { get; init; }

    public required long InvokedAt { get; init; }

    public required long ReturnedAt { get; init; }

    public required bool Expires { get; init; }

    public required int Value { get; init; }

    public required int ExpectedValue { get; init; }

    public required ulong ExpectedIndex { get; init; }

    /// <summary>Whether the key existed before, according to the response; null if not reported.</summary>
    public required Presence? SeenPresence { get; init; }

    public required int SeenValue { get; init; }

    public required ulong SeenIndex { get; init; }

    public required ulong Index { get; init; }

    public required ulong StoreIndex { get; init; }

    public bool IsSuccessfulWrite => Outcome == OutcomeKind.Done && Kind != OperationKind.Get;

    public bool Removes => Kind is OperationKind.Delete or OperationKind.CompareAndDelete;

    public static SearchStep Of(Operation operation, Dictionary<string, int> values)
    {
        var (outcome, before) = (operation.Outcome, operation.Outcome.Before);
        return new SearchStep
        {
            Kind = operation.Kind,
            Outcome = outcome.Kind == OutcomeKind.Unknown ? OutcomeKind.Done : outcome.Kind,
            InvokedAt = operation.InvokedAt,
            ReturnedAt = outcome.Kind == OutcomeKind.Unknown ? long.MaxValue : operation.ReturnedAt,
            Expires = operation.Expires,
            Value = Intern(operation.Value),
            ExpectedValue = Intern(operation.PreviousValue),
            ExpectedIndex = operation.PreviousIndex,
            SeenPresence = before is { } state ? state.IsPresent ? Presence.Present : Presence.Absent : null,
            SeenValue = Intern(before?.Value),
            SeenIndex = before?.ModifiedIndex ?? 0,
            Index = outcome.Index,
            StoreIndex = outcome.StoreIndex,
        };

        int Intern(string? value)
        {
            if (value is null)
            {
                return Register.UnknownValue;
            }

            if (!values.TryGetValue(value, out var number))
            {
                values[value] = number = values.Count + 1;
            }

            return number;
        }
    }
}
