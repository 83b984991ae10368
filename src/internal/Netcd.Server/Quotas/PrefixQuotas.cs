using System.Diagnostics.CodeAnalysis;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Admission;
using Netcd.Server.Entries;
using Netcd.Server.Logging;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Store.V2;

namespace Netcd.Server.Quotas;

/// <summary>Keeps the prefixes of the limits file within their quotas. Without any, a write pays one read. Thread-safe.</summary>
public sealed class PrefixQuotas : IQuota<object>
{
    private readonly MvccStore _v3;
    private readonly V2StoreReader _v2;
    private readonly QuotaAdmission _admission;
    private readonly DriverInbox _inbox;
    private readonly MemberLifetime _lifetime;
    private readonly MemberOptions _options;
    private readonly QuotaCompaction? _compaction;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly BackgroundJob _counting;
    private volatile QuotaTable? _table;

    internal PrefixQuotas(
        MvccStore v3, V2StoreReader v2, QuotaAdmission admission, DriverInbox inbox, MemberLifetime lifetime, MemberOptions options,
        QuotaCompaction? compaction, TimeProvider time, ILogger logger)
    {
        _compaction = compaction;
        (_v3, _v2) = (v3, v2);
        (_admission, _inbox, _lifetime) = (admission, inbox, lifetime);
        (_options, _time, _logger) = (options, time, logger);
        _counting = new BackgroundJob("count of prefixes", JobFailure.IsLogged, time, logger);
    }

    /// <summary>Whether a client without a certificate can read the metrics, but no keys. Set it before the first limits.</summary>
    public bool HasOpenMetrics { get; set; }

    /// <summary>Whether writes beyond a quota are served all the same.</summary>
    public bool OnlyLogs => _table is { OnlyLogs: true };

    internal IReadOnlyList<PrefixAccount> Accounts => _table?.Accounts ?? [];

    /// <summary>Replaces the quotas. A prefix that stays keeps its count. One thread at a time.</summary>
    public void Apply(LimitsFile file)
    {
        ArgumentNullException.ThrowIfNull(file);
        var before = Accounts.ToDictionary(static account => account.Rule.Prefix, StringComparer.Ordinal);
        PrefixAccount[] accounts =
        [
            .. file.Prefixes.Select(rule => before.TryGetValue(rule.Prefix, out var kept)
                ? kept.Update(rule, hasOtherMode: file.OnlyLogs != _table?.OnlyLogs)
                : new PrefixAccount(rule, _v3, _v2, _time, _options.Threads)
                {
                    Compacting = new BackgroundJob("compaction for a prefix", JobFailure.IsLogged, _time, _logger),
                }),
        ];
        var table = accounts.Length == 0 ? null : new QuotaTable(accounts, file.OnlyLogs, _v3, _v2);
        lock (_gate) // A count sees both or neither.
        {
            _inbox.Post(() => _v3.Prefixes.Track(table?.Prefixes));
            _table = table;
        }

        _inbox.Post(Tick);
    }

    /// <summary>Reserves space for the puts of a v3 request, before any other. Returns why it must not be proposed, or null.</summary>
    internal ValueTask<ProposalResult.Failed?> ReserveV3Async(Reservation room, MvccRequest request, CancellationToken cancellationToken) =>
        _admission.ReserveAsync<object>(this, room, request, cancellationToken);

    /// <summary>The same for a v2 write of a client's key.</summary>
    public ValueTask<ProposalResult.Failed?> ReserveV2Async(Reservation room, V2Command command, CancellationToken cancellationToken) =>
        _admission.ReserveAsync<object>(this, room, command, cancellationToken);

    /// <summary>Returns the usage of the prefixes, in the order of the file.</summary>
    public async Task<IReadOnlyList<MeasuredPrefix>> ReadUsageAsync(CancellationToken cancellationToken)
    {
        var accounts = Accounts;
        await WaitForCountAsync(accounts, cancellationToken);
        return [.. accounts.Select(UsageOf).OfType<MeasuredPrefix>()];
    }

    /// <summary>Returns the quotas that can refuse a key with a prefix. A member that compacts adds the store, without a name.</summary>
    public async Task<IReadOnlyList<MeasuredPrefix>> ReadRoomAsync(string prefix, CancellationToken cancellationToken)
    {
        var accounts = Accounts.Where(account => !OnlyLogs && (prefix.StartsWith(account.Rule.Prefix, StringComparison.Ordinal)
            || account.Rule.Prefix.StartsWith(prefix, StringComparison.Ordinal))).ToList();
        await WaitForCountAsync(accounts, cancellationToken);
        var room = new List<MeasuredPrefix>();
        foreach (var account in accounts)
        {
            if (UsageOf(account) is { } usage)
            {
                var keys = Encoding.UTF8.GetBytes(account.Rule.Prefix);
                var measuring = _compaction?.MeasureReclaimableAsync(keys, account.MayRelease ? usage.BytesMax : null);
                room.Add(measuring is null ? usage : usage with { ReclaimableBytes = await measuring });
            }
        }

        if (_compaction is not null)
        {
            var bytes = await _compaction.MeasureReclaimableAsync(prefix: [], quotaBytes: null);
            room.Add(new(Prefix: "", Keys: 0, _v3.ReadSize().Bytes, bytes) { ReclaimableBytes = bytes });
        }

        return room;
    }

    /// <summary>Starts the count that a new prefix, a compaction or a snapshot needs. Driver thread.</summary>
    internal void Tick()
    {
        if (_v3.Prefixes.IsCountDue && _counting.CanStart())
        {
            _ = JoinCountAsync();
        }
    }

    /// <summary>Returns null until the prefix is counted.</summary>
    private static MeasuredPrefix? UsageOf(PrefixAccount account) => account.ReadUsage() is var (keys, bytes, historyBytes)
        ? new(account.Rule.Name, keys, bytes, historyBytes) { BytesMax = account.Rule.Bytes, KeysMax = account.Rule.Keys }
        : null;

    bool IQuota<object>.TryReserve(Reservation room, object write, [NotNullWhen(false)] out Budget? queue)
    {
        // Takes each key for new at first. That must leave space for one key, or updates could starve a real creation.
        queue = null;
        if (TryReserve(room, _table?.Charge(write, isExact: false), spareKeys: 1) is null
            || TryReserve(room, _table?.Charge(write, isExact: true), spareKeys: 0) is not var (account, verdict))
        {
            return true;
        }

        if (!OnlyLogs)
        {
            queue = account.Budget;
            return false;
        }

        if (verdict != QuotaVerdict.Wait)
        {
            Exceed(account, verdict, "served only because of 'mode log'");
        }

        return true;
    }

    async Task IQuota<object>.PrepareAsync(object write, CancellationToken cancellationToken)
    {
        var charges = _table?.Charge(write, isExact: true) ?? [];
        await WaitForCountAsync([.. charges.Select(static charge => charge.Account)], cancellationToken);
        if (_compaction is { } compaction && !charges.Any(HasTooManyKeys))
        {
            foreach (var charge in charges.Where(NeedsCompaction))
            {
                var job = charge.Account.Compacting;
                var run = job.CanStart() ? job.JoinAsync(() => MakeRoomAsync(compaction, charge)) : job.Completion;
                await run.WaitAsync(cancellationToken);
            }
        }
    }

    bool IQuota<object>.TryDecide(Reservation room, object write, out ProposalResult.Failed? refusal)
    {
        refusal = null;
        if (TryReserve(room, _table?.Charge(write, isExact: true), spareKeys: 0) is not var (account, verdict))
        {
            return true;
        }

        if (verdict != QuotaVerdict.Wait)
        {
            var limit = Exceed(account, verdict, "refused");
            refusal = new($"etcdserver: quota exceeded: {limit}; delete keys and compact, or raise the limit") { IsOverQuota = true };
        }

        return refusal is not null;
    }

    /// <summary>No compaction helps such a write.</summary>
    private static bool HasTooManyKeys(PrefixCharge charge) =>
        charge.Keys > 0 && charge.Account.ReadUsage()?.Keys + charge.Keys > charge.Account.Rule.Keys;

    /// <summary>Whether a write does not fit, but would without the history of its prefix.</summary>
    private static bool NeedsCompaction(PrefixCharge charge) => charge.Account.ReadUsage() is { } used
        && used.Bytes + charge.Bytes - charge.Account.Rule.Bytes is > 0 and var excess && excess <= used.HistoryBytes;

    /// <summary>A compaction takes the history of all prefixes, so it goes only as far as needed.</summary>
    private async Task MakeRoomAsync(QuotaCompaction compaction, PrefixCharge charge)
    {
        var (account, revision) = (charge.Account, _v3.CurrentRevision);
        await CompactAsync();
        if (NeedsCompaction(charge) && account.MayRelease
            && await compaction.ReleaseDeletedAsync(Encoding.UTF8.GetBytes(account.Rule.Prefix)))
        {
            account.OnReleased();
            await CompactAsync();
        }

        if (NeedsCompaction(charge))
        {
            account.Compacting.RetryLater(); // Or each refused write would walk the keys.
        }

        async Task CompactAsync()
        {
            while (NeedsCompaction(charge) && await compaction.CompactHalfAsync(revision, account.Rule.Name))
            {
                await WaitForCountAsync([account], _lifetime.Stopping);
            }
        }
    }

    /// <summary>Reserves all charges, or none. Returns the prefix that is in the way.</summary>
    private static (PrefixAccount Account, QuotaVerdict Verdict)? TryReserve(Reservation room, List<PrefixCharge>? charges, int spareKeys)
    {
        for (var index = 0; index < charges?.Count; index++)
        {
            var charge = charges[index];
            if (charge.Account.Reserve(room, charge, spareKeys) is not QuotaVerdict.Fits and var verdict)
            {
                room.Dispose();
                return (charge.Account, verdict);
            }
        }

        return null;
    }

    /// <summary>Records a write beyond a quota, and names the quota.</summary>
    private string Exceed(PrefixAccount account, QuotaVerdict verdict, string outcome)
    {
        var rule = account.Rule;
        var limit = $"limit {(verdict == QuotaVerdict.OverKeys ? $"keys={rule.Keys}" : $"bytes={rule.Bytes}")} of prefix {rule.Name}";
        if (account.CountExcess() && account.ReadUsage() is var (keys, bytes, historyBytes))
        {
            MemberLog.PrefixOverQuota(_logger, outcome, limit, keys, bytes, historyBytes);
        }

        return limit;
    }

    /// <summary>Waits for the count in progress, and for one that begins afterwards. Later compactions do not prolong that.</summary>
    private async Task WaitForCountAsync(IReadOnlyList<PrefixAccount> accounts, CancellationToken cancellationToken)
    {
        for (var count = 0; count < 2 && !accounts.All(account => _v3.Prefixes.IsCurrent(account.Counter)); count++)
        {
            await JoinCountAsync().WaitAsync(cancellationToken);
        }
    }

    private Task JoinCountAsync()
    {
        lock (_gate)
        {
            return _counting.JoinAsync(CountAsync);
        }
    }

    private async Task CountAsync()
    {
        Action? count = null;
        _inbox.Post(() => count = _v3.Prefixes.PrepareCount());
        await _lifetime.DrainInboxAsync();
        await (count is null ? Task.CompletedTask : _options.Threads.Run(count)); // Null if the member has stopped.
        lock (_gate)
        {
            foreach (var account in Accounts)
            {
                account.OnCounted();
            }
        }
    }
}
