namespace Netcd.Flags;

/// <summary>The effective flag values. Earlier sources, such as the command line, take precedence, and defaults come last.</summary>
internal sealed class FlagValues(params IReadOnlyList<FlagSource> sources)
{
    /// <summary>Whether the user gave the flag any value.</summary>
    public bool IsSet(Flag flag) => IsMentioned(ResolveAlias(flag));

    /// <summary>False if the user gave an invalid value. The default is used in that case.</summary>
    public bool IsValid(Flag flag) => !sources.Any(source => source.InvalidFlags.Contains(ResolveAlias(flag)));

    /// <summary>Describes where the value was set, such as "variable ETCD_DATA_DIR"; null for the default.</summary>
    public string? OriginOf(Flag flag) => SourceOf(ResolveAlias(flag))?.OriginOf(ResolveAlias(flag));

    /// <summary>
    /// Returns the name under which the flag was set, such as "--data-dir" or "ETCD_DATA_DIR". For an unset flag, uses the first
    /// source's name.
    /// </summary>
    public string NameOf(Flag flag) => (SourceOf(ResolveAlias(flag)) ?? sources[0]).NameOf(ResolveAlias(flag));

    public bool IsSetBy<TSource>(Flag flag)
        where TSource : FlagSource => SourceOf(ResolveAlias(flag)) is TSource;

    public string TextOf(Flag flag) => SourceOf(ResolveAlias(flag))?.Values[ResolveAlias(flag)] ?? flag.DefaultText;

    public T Get<T>(Flag<T> flag)
        where T : notnull => flag.Read(TextOf(flag));

    public FlagValues OverriddenBy(FlagSource source) => new([source, .. sources]);

    public FlagValues WithDefaults(FlagSource source) => new([.. sources, source]);

    /// <summary>Returns an error for each invalid value of flags that are <see cref="Flag.IsCheckedLate"/>.</summary>
    public IEnumerable<string> LateProblems(params IEnumerable<Flag> flags) =>
        from flag in flags
        let advice = flag.FindProblem(TextOf(flag))
        where advice is not null
        select $"{NameOf(flag)}: invalid value {StrayText.Sanitize(TextOf(flag))} ({advice})";

    /// <summary>Returns the flag's deprecated alias if only that was set, otherwise the flag.</summary>
    private Flag ResolveAlias(Flag flag) =>
        flag.DeprecatedAlias is { } former && !IsMentioned(flag) && IsMentioned(former) ? former : flag;

    private bool IsMentioned(Flag flag) =>
        SourceOf(flag) is not null || sources.Any(source => source.InvalidFlags.Contains(flag));

    private FlagSource? SourceOf(Flag flag) => sources.FirstOrDefault(source => source.Values.ContainsKey(flag));
}
