using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Server.Logging;

namespace Netcd.Server.Admission;

/// <summary>The limits in force. Without a file, a request pays one read of an empty array. Thread-safe.</summary>
public sealed class ClientLimits
{
    internal static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(30);

    private readonly ILogger _logger;
    private readonly long[] _excesses = new long[Enum.GetValues<LimitKind>().Length];
    private volatile LimitAccount[] _accounts = [];
    private volatile bool _onlyLogs;

    internal ClientLimits(TimeProvider time, ILogger logger) => (Time, _logger) = (time, logger);

    internal GuardCounters? Guards { get; set; }

    internal TimeProvider Time { get; }

    internal bool OnlyLogs => _onlyLogs;

    /// <summary>Replaces the limits. A rule that stays keeps its count of watches and leases. One thread at a time.</summary>
    public void Apply(LimitsFile file)
    {
        ArgumentNullException.ThrowIfNull(file);
        var before = _accounts.DistinctBy(static account => account.Rule.Name).ToDictionary(static account => account.Rule.Name);
        _onlyLogs = file.OnlyLogs;
        _accounts = [.. file.Rules.Select(rule => before.Remove(rule.Name, out var kept) ? kept.Update(rule) : new(rule, this))];
    }

    internal long ExcessesOf(LimitKind kind) => Volatile.Read(ref _excesses[(int)kind]);

    /// <summary>Returns the account of the first rule that selects a request.</summary>
    internal LimitAccount? Find(string? user, string? certificate, IPAddress? address)
    {
        foreach (var account in _accounts)
        {
            if (account.Rule.Selects(user, certificate, address))
            {
                return account;
            }
        }

        return null;
    }

    /// <summary>Records a request beyond a limit. Returns the refusal, or null if the limits only log.</summary>
    internal string? Exceed(LimitRule rule, LimitKind kind, TrackedClient client, bool shouldLog)
    {
        Interlocked.Increment(ref _excesses[(int)kind]);
        client.CountOverLimit();
        var (limit, onlyLogs) = ($"limit {LimitRule.NameOf(kind)}={rule.LimitOf(kind)} of {rule.Name}", _onlyLogs);
        if (!onlyLogs)
        {
            Guards?.Report(Guard.ClientLimit);
        }

        if (shouldLog)
        {
            MemberLog.OverLimit(_logger, client.Name, onlyLogs ? "served only because of 'mode log'" : "refused", limit);
        }

        return onlyLogs ? null : $"etcdserver: too many requests: {limit}";
    }
}
