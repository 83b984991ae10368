using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.Tools.Batches;
using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Creates the objects of a plan beside running controllers, and records what has become of each (decision 88).</summary>
/// <remarks>
/// The garbage collector remembers deleted owners by UID, also after they are back, and it watches each resource separately. Suppose that
/// a custom resource owns a deployment, which owns a replica set. If the collector sees the replica set first, it examines the deployment,
/// recalls that its owner was deleted, and deletes it. So the replica set gets its owner reference only after a pause.
/// </remarks>
internal sealed class NamespaceWriter(Invocation call, Registry registry, List<PlannedObject> objects)
{
    /// <summary>The time that the controllers' watches get to catch up.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly PlannedObject _space = objects[0];
    private long _spaceRevision;

    public async Task RunAsync()
    {
        var groups = WriteOrder.Group(objects);
        if (groups.Count == 0 && !objects.Exists(static one => one.DefersOwners))
        {
            return;
        }

        await ReadNamespaceAsync(mayBeMissing: _space.State == UndoState.Create);
        using (var progress = call.Console.Progress.Begin("writing", ProgressUnit.Keys, groups.Sum(static group => group.Objects.Count)))
        {
            var writer = new BatchWriter<PlannedObject>(
                static one => one.Wanted.Pair.CalculateSize(), CreateAsync,
                static one => one.Set(
                    UndoState.Failed, "it is too large for a request. Raise --max-request-bytes, and repeat the command"));

            var pausesAfter = new Queue<Rank>(PausesOf(groups));
            foreach (var (rank, members) in groups)
            {
                while (pausesAfter.TryPeek(out var last) && rank > last)
                {
                    await writer.FlushAsync();
                    await Task.Delay(Pause, call.Clock);
                    pausesAfter.Dequeue();
                }

                await writer.AddAsync(members);
                progress.Add(members.Count);
            }

            await writer.FlushAsync();
        }

        await Task.Delay(Pause, call.Clock);
        await FinishAsync();
    }

    /// <summary>Yields the ranks that the controllers must have seen before a higher one is written.</summary>
    private IEnumerable<Rank> PausesOf(List<(Rank Rank, List<PlannedObject> Objects)> groups)
    {
        if (objects.Exists(static one => one.PrecedesWorkloads))
        {
            yield return Rank.Plain;
        }

        // An encrypted object cannot go without its owner references. So it waits, if its owner may have an owner.
        if (groups.Exists(static group => group.Rank == Rank.OwnedCustom) && groups[^1].Rank == Rank.Last)
        {
            yield return Rank.OwnedCustom;
        }
    }

    private async Task ReadNamespaceAsync(bool mayBeMissing) =>
        _spaceRevision = (await registry.GetActiveNamespaceAsync(_space.Key))?.Pair.ModRevision ?? (mayBeMissing
            ? 0
            : throw CommandException.Error(
                ExitCode.ServerError, $"namespace {_space.Key.Name} was deleted meanwhile. Stop whatever deletes it."));

    /// <summary>Each object has a nested transaction, so that one that exists again does not hold back the others.</summary>
    private async Task CreateAsync(IReadOnlyList<PlannedObject> batch)
    {
        if (_spaceRevision == 0 && !batch.Contains(_space))
        {
            await ReadNamespaceAsync(mayBeMissing: false);
        }

        var creations = batch.Select(CreationOf).ToList();
        TxnResponse response;
        while (!(response = await SendAsync()).Succeeded)
        {
            await ReadNamespaceAsync(mayBeMissing: false);
        }

        foreach (var (planned, result) in batch.Zip(response.Responses))
        {
            if (result.ResponseTxn.Succeeded)
            {
                planned.CreatedAt = response.Header.Revision;
                continue;
            }

            // Only an undo can write the old UID: an attempt whose response was lost has created it.
            var present = await registry.GetAsync(planned.Key);
            if (present is not null
                && (present.IsReadable ? present.Uid == planned.Wanted.Uid : present.Pair.Value == planned.Wanted.Pair.Value))
            {
                planned.CreatedAt = present.Pair.CreateRevision;
                continue;
            }

            var exists = planned.FreeAddresses.Count == 0 || present is not null;
            planned.Set(
                exists ? UndoState.Exists : UndoState.Failed,
                exists ? "it was created meanwhile, and is left alone" : "its cluster IP was given out meanwhile");
        }

        Task<TxnResponse> SendAsync() => registry.Client.Keys.TxnAsync(
            new() { Compare = { Registry.HasRevision(_space.Wanted.Pair.Key, _spaceRevision) }, Success = { creations } });
    }

    private RequestOp CreationOf(PlannedObject planned) => new()
    {
        RequestTxn = new()
        {
            Compare =
            {
                planned.FreeAddresses.Append(planned.Key).Select(key => Registry.HasRevision(registry.Keys.Encode(key), revision: 0)),
            },
            Success = { Registry.Put(planned.DefersOwners ? planned.Wanted.WithOwnersOf(null) : planned.Wanted) },
        },
    };

    /// <summary>Adds the deferred owner references, and finds what a controller has deleted again.</summary>
    private async Task FinishAsync()
    {
        await ReadNamespaceAsync(mayBeMissing: false);
        var missing = objects.Where(static one => one.State == UndoState.Create || one.DefersOwners).ToDictionary(static one => one.Key);
        var orphans = new List<(StoredObject Present, StoredObject Wanted)>();
        await foreach (var present in registry.GetAsync([.. missing.Keys]))
        {
            var planned = missing[present.Key];
            if (!present.IsTerminating && (planned.State != UndoState.Create || present.Pair.CreateRevision == planned.CreatedAt))
            {
                missing.Remove(present.Key);
                orphans.AddRange(planned.DefersOwners ? [(present, planned.Wanted)] : []);
                if (ResourceRules.PartitionRevisionOf(planned.Wanted) is { } old && ResourceRules.PartitionRevisionOf(present) != old)
                {
                    planned.Warn($"its pods below the partition no longer get the revision {old}; \"kubectl rollout undo\" goes back");
                }
            }
        }

        await Parallel.ForEachAsync(
            orphans, new ParallelOptions { MaxDegreeOfParallelism = 16 }, (orphan, _) => AddOwnersAsync(orphan.Present, orphan.Wanted));
        foreach (var planned in missing.Values.Where(static one => one.State == UndoState.Create))
        {
            var hasExpired = ResourceRules.MayHaveExpired(planned.Wanted);
            planned.Set(
                hasExpired ? UndoState.LeftOut : UndoState.Failed,
                hasExpired ? ResourceRules.Expired : "a controller has deleted it again, as when its owner is missing");
        }
    }

    /// <summary>A controller may have updated the object meanwhile, or adopted it.</summary>
    private async ValueTask AddOwnersAsync(StoredObject? present, StoredObject wanted)
    {
        for (; present is { Owners: [] } && present.Uid == wanted.Uid; present = await registry.GetAsync(wanted.Key))
        {
            var owned = present.Pair.Value == wanted.WithOwnersOf(null).Pair.Value ? wanted : present.WithOwnersOf(wanted);
            var unchanged = Registry.HasRevision(present.Pair.Key, present.Pair.ModRevision);
            if ((await registry.Client.Keys.TxnAsync(new() { Compare = { unchanged }, Success = { Registry.Put(owned) } })).Succeeded)
            {
                return;
            }
        }
    }
}
