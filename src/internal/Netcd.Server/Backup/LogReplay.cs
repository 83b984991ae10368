using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Compaction;
using Netcd.Mvcc.Persistence;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Applying;
using Netcd.Server.Entries;
using Netcd.Server.Memory;
using Netcd.Server.State;
using Netcd.Server.V2;
using Netcd.Store.V2;

namespace Netcd.Server.Backup;

/// <summary>Applies log entries to both stores without a member. The v3 values lie in a scratch file, not in memory.</summary>
public sealed class LogReplay : IDisposable
{
    /// <summary>That of the default election timeout.</summary>
    internal const long DefaultLeaseTtlSecondsMin = 2;

    /// <summary>That of a small member, whatever the machine has: nobody reads old values here.</summary>
    private static readonly MemoryBudget Memory =
        new(Math.Min(MemoryBudget.OfThisProcess.LimitBytes, 1024 * MemoryBudget.MiB)) { ValueCacheBytes = MemoryBudget.MiB };

    private readonly V2Applier _v2;
    private readonly MvccCommandApplier? _v3;
    private readonly ScratchBackend? _scratch;

    private LogReplay(AppliedState state, ScratchBackend? scratch, long leaseTtlSecondsMin)
    {
        (State, _scratch) = (state, scratch);
        _v2 = new V2Applier(state.V2Store, state.Cluster);
        _v3 = leaseTtlSecondsMin == 0 ? null : new MvccCommandApplier(state.V3Store, leaseTtlSecondsMin);
    }

    public V2Store V2Store => State.V2Store;

    public MvccReader V3Store => State.V3Store;

    internal AppliedState State { get; }

    /// <summary>The last compaction whose discarded values have left the scratch file; -1 for none.</summary>
    internal long ReleasedRevision => _scratch?.Store.CompactedRevision ?? -1;

    private bool IsForMember { get; init; }

    /// <summary>Loads the snapshot and applies every v2 request and membership change after it, committed or not.</summary>
    /// <param name="content">The snapshot and the log.</param>
    /// <param name="nowNs">The current time, for the TTLs shown in the event history.</param>
    /// <exception cref="Store.V2.Persistence.V2StoreFormatException">The snapshot is not a v2 store.</exception>
    /// <exception cref="Lifecycle.MemberStartException">The snapshot has a malformed member.</exception>
    /// <exception cref="EntryNotApplicableException">An entry is malformed.</exception>
    public static V2Store RunV2(RecoveredState content, long nowNs) => RunWithoutV3(content, nowNs).V2Store;

    /// <summary>Returns the members at the end of a log, with the names and client URLs that they have published.</summary>
    public static ClusterView ReadMembers(RecoveredState content) => RunWithoutV3(content, nowNs: 0).Cluster.View;

    /// <summary>Whether an entry may change a v2 key or a member.</summary>
    public static bool ChangesV2Store(Entry entry) =>
        entry.Type == EntryType.ConfChange || DecodedEntry.Of(entry) is not { V2: null, Cluster: null };

    private static AppliedState RunWithoutV3(RecoveredState content, long nowNs)
    {
        using var replay = OpenWithoutV3(SnapshotData.Open(content));
        foreach (var entry in content.Entries)
        {
            replay.Apply(entry, ApplyRules.None, nowNs);
        }

        return replay.State;
    }

    /// <summary>Starts from a v2 store, and skips all v3 entries.</summary>
    internal static LogReplay OpenWithoutV3(IEnumerable<ReadOnlyMemory<byte>>? v2Data) =>
        new(AppliedState.Load(v2Data, readBackend: null), scratch: null, leaseTtlSecondsMin: 0);

    /// <summary>Starts from a state of both stores.</summary>
    /// <param name="near">The place of the scratch file.</param>
    /// <param name="v2Data">The v2 store; null for an empty one.</param>
    /// <param name="writeBackend">Writes a <c>db</c>.</param>
    /// <param name="leaseTtlSecondsMin">The least TTL that the cluster grants; 0 if it skips all v3 entries.</param>
    internal static LogReplay Open(
        ScratchPlace near, IEnumerable<ReadOnlyMemory<byte>>? v2Data, Action<IBufferWriter<byte>> writeBackend,
        long leaseTtlSecondsMin = DefaultLeaseTtlSecondsMin)
    {
        var scratch = new ScratchBackend(DataCopy.Files, near, MvccLoader.WriteHeader);
        try
        {
            writeBackend(scratch.Data);
            var state = AppliedState.Load(v2Data, scratch.Open, keepsValues: false);
            state.Attach(scratch.Store, Memory, NullLogger.Instance);
            return new LogReplay(state, scratch, leaseTtlSecondsMin) { IsForMember = near.IsForMember };
        }
        catch
        {
            scratch.Dispose();
            throw;
        }
    }

    /// <summary>Returns the content of <c>db</c> as of now, without the members. Apply nothing more while it is read.</summary>
    public IReadOnlyList<BucketSource> FreezeBuckets() => State.Freeze().Buckets;

    public void Dispose() => _scratch?.Dispose();

    /// <summary>Returns that content with the scratch file, if that is for a member. Apply nothing more then.</summary>
    internal V3Data FreezeData()
    {
        var kept = IsForMember ? _scratch : null;
        kept?.Compaction = CompactionOf(State.V3Store.FreezeCompaction());
        return new V3Data(FreezeBuckets(), Entries: []) { Scratch = kept };
    }

    /// <param name="entry">The next entry.</param>
    /// <param name="defaultRules">What <see cref="ApplyRuleChoice.DefaultAt"/> has said on the member.</param>
    /// <param name="nowNs">The time, for the TTLs shown in the event history.</param>
    /// <exception cref="EntryNotApplicableException">The entry is malformed, or has an unknown rule.</exception>
    internal void Apply(Entry entry, ApplyRules defaultRules, long nowNs)
    {
        if (DecodedEntry.Guard(entry, entry => ApplyOrDecodeV3(entry, defaultRules, nowNs)) is { } v3)
        {
            _v3?.Apply(v3, hasWaiter: false, ApplyRuleChoice.Combine(v3, defaultRules));
            LimitMemory(entry.Index);
        }
    }

    /// <summary>Frees the pages of the values that a compaction has discarded. Nobody may read those values any more.</summary>
    internal void Release(CompactedHistory history, ulong index)
    {
        var compaction = CompactionOf(history);
        while (_scratch?.Store.CompactedRevision < history.Revision)
        {
            Save(_scratch.Store, index, compaction);
        }
    }

    private static KeyCompaction CompactionOf(CompactedHistory history) =>
        new(history.Revision, from => history.ListSurvivors(from).Select(static left => new RevisionId(left.Main, left.Sub)));

    private V3Command? ApplyOrDecodeV3(Entry entry, ApplyRules defaultRules, long nowNs)
    {
        if (entry.Type == EntryType.ConfChange)
        {
            State.Cluster.Apply(ConfChangeCodec.Decode(entry.Data.Span), entry.Index, etcd: null, nowNs);
            return null;
        }

        switch (DecodedEntry.Of(entry))
        {
            case { Cluster: { } change }:
                State.Cluster.Apply(change, nowNs);
                return null;
            case { V2: { } v2 }:
                _v2.Apply(v2, entry.Index, nowNs);
                return null;
            case { Envelope: var envelope }:
                if (_v3 is not null && V3EntryVerdict.FindUnknownRule((ApplyRules)envelope.Header.Rules | defaultRules) is { } unknown)
                {
                    throw new EntryNotApplicableException(entry.Id, unknown);
                }

                var verdict = V3EntryVerdict.Of(envelope, keepsV3Data: _v3 is not null, State.HasInactiveUsers, allowsSkipping: true);
                return verdict.Action == V3EntryAction.Apply ? V3CommandCodec.Decode(envelope) : null;
        }
    }

    /// <summary>Moves new values to the file. Compacted ones stay there until a release, or a restore.</summary>
    private void LimitMemory(ulong index)
    {
        var store = State.V3Store;
        if (_scratch is not null && store.ReadSize().UnsavedBytes >= Memory.CommitBytes)
        {
            Save(_scratch.Store, index, compaction: null);
        }

        while (store.IsCompacting && store.ContinueCompaction())
        {
            // Each step frees a little.
        }
    }

    private void Save(BackendStore file, ulong index, KeyCompaction? compaction)
    {
        var markSaved = State.V3Store.PrepareToMarkSaved();
        file.Commit(new BackendCommit(index, BackendMembership.Empty, FreezeBuckets()) { Compaction = compaction });
        markSaved();
        State.V3Store.TrimValues();
    }
}
