using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Decides whether the objects that come back need a <see cref="ControllerPause"/>: only if an owner is involved.</summary>
/// <remarks>
/// The garbage collector remembers the UID of a deleted object that had dependents. It would also delete those that a controller
/// recreates, such as the pods of a job, so they count too. In doubt, the manager is restarted.
/// </remarks>
internal sealed class RestartCheck(UndoContext context)
{
    private readonly HashSet<string> _uids = [];
    private readonly HashSet<string> _namespaces = [];
    private bool _isNeeded;
    private bool _hasCustom;

    /// <summary>Adds an object that the cluster had lost.</summary>
    public void Add(StoredObject stored)
    {
        var restored = context.Decryptor.TryOpen(stored);
        _isNeeded |= !restored.IsReadable || restored.Owners.Count > 0 || restored.HasSelector
            || restored.Key is { IsWorkload: true, Resource: not "pods" } or { Resource: ObjectKey.Nodes };
        _hasCustom |= restored.Key.IsCustom;
        _uids.Add(restored.Uid);
        _namespaces.Add(restored.Key.Namespace);
    }

    /// <param name="point">Where the objects come from.</param>
    /// <param name="mayMove">Whether the source may move on, to see what an operator has made for a custom resource since.</param>
    public async Task<bool> IsNeededAsync(PastPoint point, bool mayMove)
    {
        if (_isNeeded || _uids.Count == 0 || (_hasCustom && !mayMove))
        {
            return _uids.Count > 0;
        }

        var (source, registry) = (context.Source, context.Registry.Keys);
        var keys = _namespaces.ToList() is [not "" and var space]
            ? registry.SelectNamespace(ObjectKey.OfNamespace(space), withEphemeral: true)
            : registry.Select(static key => key.Resource != ObjectKey.Events);
        try
        {
            await (mayMove ? source.MoveToAsync(point) : Task.CompletedTask);
            var isNeeded = await source.StreamAsync(keys).AnyAsync(MayBeDependent);
            if (!isNeeded && _hasCustom)
            {
                await source.ReadLaterAsync(keys, change => !(isNeeded = !change.IsDeletion && MayBeDependent(change.Pair)));
            }

            return isNeeded;
        }
        catch (Exception unread) when (unread is NetcdV3Exception { IsTransient: false } or CommandException or ArchiveException)
        {
            return true;
        }
    }

    /// <summary>Operators make Secrets, and so an encrypted one may belong to a custom resource.</summary>
    private bool MayBeDependent(KeyValue pair) => context.Decryptor.TryOpen(context.Registry.Keys.Decode(pair)) switch
    {
        { IsReadable: true } other => other.Owners.Any(owner => _uids.Contains(owner.Uid)),
        var other => _hasCustom && other.EncryptionKey is not null,
    };
}
