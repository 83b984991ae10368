using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>The checks of an undo of one Kubernetes object. Unlike the undo of a namespace, it may overwrite it.</summary>
internal sealed class ExactUndo(UndoContext context, StoredObject wanted, UndoReport report)
{
    private const string Terminating = "it was already being deleted then, so Kubernetes would finish the deletion";

    private readonly PlannedObject _planned = new(wanted);
    private readonly ServiceAddresses _addresses = new(context.Registry);
    private readonly ArchivedNamespace _alone = new(context.Source.Point, [wanted], Related: []);

    /// <summary>Whether the cluster gets a UID back that it had lost.</summary>
    public bool RestoresUid { get; private set; }

    /// <summary>Whether the object is terminating, and will no longer be.</summary>
    public bool CancelsDeletion { get; private set; }

    /// <summary>Returns what to write.</summary>
    /// <exception cref="CommandException">It would do harm.</exception>
    public async Task<KeyValue> CheckAsync()
    {
        var present = await context.Registry.GetAsync(wanted.Key);
        if (wanted is { IsTerminating: true, Key.Resource: ObjectKey.Definitions or ObjectKey.Volumes } && !context.AllowsConflicts)
        {
            await RefuseTerminatingAsync();
            return wanted.Pair; // Only a dry run gets here.
        }

        if (present is not null && context.Decryptor.ReadAlike(present.Pair, wanted.Pair))
        {
            return wanted.Pair;
        }

        if (present is not null && LiveUpdate.Of(present, wanted) == present)
        {
            report.Note($"Note: {SingleLine.Escape(wanted.Key.KindAndName)} differs only in what undo keeps, such as its status.");
            return wanted.Pair;
        }

        RestoresUid = present?.Uid != wanted.Uid;
        CancelsDeletion = !RestoresUid && present is { IsTerminating: true } && !wanted.IsTerminating;
        if (present is null)
        {
            await CheckMissingAsync();
        }
        else if (present.IsReadable && wanted.IsReadable && present.Uid != wanted.Uid)
        {
            RefuseOtherUid();
        }

        if (wanted.IsTerminating && present is not null)
        {
            _planned.Warn(Terminating);
        }

        if (wanted.Owners is [var owner, ..] && present?.Owners.SequenceEqual(wanted.Owners) != true
            && (await MissingOwners.FindAsync(context.Registry, wanted.Key.Namespace, wanted.Owners)).Count == wanted.Owners.Count)
        {
            Conflict($"its owner {owner.Kind} {owner.Name} is missing, or has another UID, so the garbage collector would delete it");
        }

        await CheckReclaimAsync();
        await EncryptionKeys.CheckAsync(context, [_planned]);
        await _addresses.CheckAsync([_planned], context.AllowsConflicts);
        if (_planned.State == UndoState.Failed)
        {
            Refuse();
        }
        else if (_planned.Note != "")
        {
            report.Note($"Warning: {Describe("is put back")}.");
        }

        return _planned.Wanted.Pair;
    }

    /// <summary>Returns whether the controller manager must be restarted. It may move the source on.</summary>
    public async Task<bool> NeedsRestartAsync()
    {
        var restart = new RestartCheck(context);
        if (RestoresUid)
        {
            restart.Add(wanted);
        }

        return CancelsDeletion || await restart.IsNeededAsync(_alone.Point, mayMove: true);
    }

    /// <summary>For <c>--exact</c>, which changes one key.</summary>
    public void AdviseObjectsOfDefinition()
    {
        if ((RestoresUid || CancelsDeletion) && wanted.Key.Resource == ObjectKey.Definitions)
        {
            report.Note("Note: --exact puts back only the definition. For its objects too, run:\n"
                + $"  {context.Steps.UndoObject(wanted.Key, _alone.Point.Revision)}");
        }
    }

    public async Task WriteAsync(Func<Task> write)
    {
        var checkedNote = _planned.Note;
        await _addresses.ReserveAsync([_planned]);
        await write();
        await _addresses.RecheckAsync([_planned]);
        if (_planned.Note != checkedNote)
        {
            report.Note($"Warning: {Describe("is put back")}.");
        }
    }

    private async Task CheckMissingAsync()
    {
        await new ResourceRules(context, _alone).ApplyAsync(_planned);
        if (_planned.State == UndoState.LeftOut)
        {
            _planned.Set(UndoState.Create, wanted.IsTerminating ? Terminating : ""); // The user has named it.
            if (wanted is { Key.Resource: "pods", Controller: not null })
            {
                Conflict("its controller recreates pods, and another pod may have its address");
            }
        }

        await new ClaimRules(context, _alone).ApplyAsync([_planned]);
        if (wanted.Key.IsWorkload)
        {
            var pending = await (await PendingDeletions.ListResourcesAsync(context.Registry)).ToAsyncEnumerable()
                .SelectMany(resource => context.Registry.ListAsync(resource, wanted.Key.Namespace))
                .Where(static one => one.IsTerminating).Select(static one => one.Key).ToListAsync();
            PendingDeletions.Apply(context, _alone, [_planned], pending);
        }
    }

    /// <summary>The volume may have been retained since, or bound to a new claim.</summary>
    private async Task CheckReclaimAsync()
    {
        if (wanted.Key.Resource == ObjectKey.Volumes && await ClaimRules.FindLostHolderAsync(context.Registry, wanted) is { } holder)
        {
            Conflict($"its claim {holder.Namespace}/{holder.Name} of that time is gone, so its reclaim policy would delete the data. "
                + "Put the claim back first");
        }
    }

    private async Task RefuseTerminatingAsync()
    {
        Conflict(Terminating);
        if (await FindLastActiveRevisionAsync() is { } revision)
        {
            context.Steps.Add("This puts it back as it was before its deletion began:", context.Steps.UndoKey(wanted.Key, revision));
        }
        else
        {
            context.Steps.Add($"No earlier version in {context.Source.Name} is from before its deletion{context.Source.OtherSources}.");
        }

        Refuse();
    }

    /// <summary>Goes back version by version, since each finalizer that is removed is one more put of the terminating object.</summary>
    private async Task<long?> FindLastActiveRevisionAsync()
    {
        var (source, keys) = (context.Source, context.Registry.Keys);
        var version = wanted;
        while (version is { IsTerminating: true } && version.Pair.ModRevision > source.Oldest.Revision)
        {
            await source.MoveToAsync(PastPoint.Of(version.Pair.ModRevision - 1));
            version = (await keys.ReadAsync(source, keys.Select([wanted.Key]))).FirstOrDefault();
        }

        long? revision = version is { IsTerminating: false } ? source.Point.Revision : null;
        await source.MoveToAsync(_alone.Point);
        return revision;
    }

    private void Refuse() =>
        report.Refuse(ExitCode.ServerError, string.Join('\n', [$"{Describe("cannot be put back")}.", .. context.Steps.Lines]));

    private void RefuseOtherUid()
    {
        var (key, steps, revision) = (wanted.Key, context.Steps, _alone.Point.Revision);
        Conflict("it was recreated, with another UID. Its controller would keep what both objects own");
        if (key.Resource is not (ObjectKey.Namespaces or ObjectKey.Claims or ObjectKey.Volumes or ObjectKey.Definitions))
        {
            steps.Add(
                "Instead, delete the new object, which deletes what it owns, and put back the old one:",
                UndoSteps.Kubectl(["delete", key.KindAndName, .. key.Namespace == "" ? [] : new[] { "--namespace", key.Namespace }]),
                key.Namespace == "" ? steps.UndoObject(key, revision) : steps.UndoNamespace(key.Namespace, revision, key));
        }
    }

    private void Conflict(string reason)
    {
        if (_planned.State == UndoState.Create)
        {
            _planned.Conflict(reason, context.AllowsConflicts);
        }
    }

    private string Describe(string outcome) => SingleLine.Escape($"{wanted.Key.KindAndName} {outcome}: {_planned.Note}");
}
