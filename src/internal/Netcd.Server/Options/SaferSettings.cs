namespace Netcd.Server.Options;

/// <summary>Of the members' settings, the values that hold on all while they differ. Immutable.</summary>
/// <remarks>None of them makes a member refuse a request: a stricter peer would then lock out the clients of the whole cluster.</remarks>
public sealed class SaferSettings
{
    /// <summary>A hash takes about a second at this cost. A peer's higher one could keep new users from logging in.</summary>
    private const int PeerBcryptCostMax = 14;

    private readonly CompactionRule _longestHistory;
    private readonly TimeSpan? _tokenTtl;
    private readonly TimeSpan? _jwtTtl;
    private readonly int _bcryptCost;

    /// <param name="all">The settings of this member, and of those that have reported any.</param>
    internal SaferSettings(IReadOnlyList<SharedSettings> all)
    {
        _longestHistory = new CompactionRule(
            all.Max(static member => member.CompactionRule.Period), all.Max(static member => member.CompactionRule.Revisions));
        _tokenTtl = all.Min(static member => member.FindTime(SharedSettings.TokenTtl));
        _jwtTtl = all.Min(static member => member.FindTime(SharedSettings.JwtTtl));
        _bcryptCost = Math.Min(all.Max(static member => member.FindNumber(SharedSettings.BcryptCost)) ?? 0, PeerBcryptCostMax);
        BackupRetention = all.Max(static member => member.FindTime(SharedSettings.BackupRetention)) ?? TimeSpan.Zero;
        BackupKeep = all.Aggregate(default(KeepRule), static (most, member) => most.Extend(member.KeepRule));
        CheckpointsLeases = all.Any(static member => member.CheckpointsLeases);
        PeriodicCheckInterval = all.Min(static member => member.FindTime(SharedSettings.PeriodicCheck));
        CompactionCheckInterval = all.Min(static member => member.FindTime(SharedSettings.CompactionCheck));
    }

    /// <summary>The longest: what a shorter one deletes does not come back.</summary>
    internal TimeSpan BackupRetention { get; }

    /// <summary>The highest number of each kind, for the same reason.</summary>
    internal KeepRule BackupKeep { get; }

    internal bool CheckpointsLeases { get; }

    /// <summary>The shortest; null if no member checks.</summary>
    internal TimeSpan? PeriodicCheckInterval { get; }

    /// <inheritdoc cref="PeriodicCheckInterval"/>
    internal TimeSpan? CompactionCheckInterval { get; }

    public TimeSpan ShortenTokenTtl(TimeSpan own) => _tokenTtl is { } shortest && shortest < own ? shortest : own;

    public TimeSpan ShortenJwtTtl(TimeSpan own) => _jwtTtl is { } shortest && shortest < own ? shortest : own;

    public int RaiseBcryptCost(int own) => Math.Max(own, _bcryptCost);

    /// <summary>Extends this member's rule to the longest that a peer has in the same mode.</summary>
    internal CompactionRule Extend(CompactionRule own) => own.Revisions > 0
        ? own with { Revisions = Math.Max(own.Revisions, _longestHistory.Revisions) }
        : own with { Period = _longestHistory.Period > own.Period ? _longestHistory.Period : own.Period };
}
