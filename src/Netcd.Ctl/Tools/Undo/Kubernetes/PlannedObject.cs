using Netcd.Ctl.Tools.Kubernetes;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>What an undo does with an object of the source.</summary>
internal enum UndoState
{
    Create,

    /// <summary>It is named, and has changed.</summary>
    Update,

    /// <summary>It was never deleted.</summary>
    Kept,

    /// <summary>Somebody has created it again, or an earlier run has.</summary>
    Exists,

    /// <summary>The cluster makes it anew, or no longer needs it.</summary>
    LeftOut,

    /// <summary>It should come back, but cannot.</summary>
    Failed,

    /// <summary>It is missing, and <c>--only</c> does not name it.</summary>
    NotAsked,
}

internal sealed class PlannedObject(StoredObject archived)
{
    /// <summary>The object as it should be afterwards.</summary>
    public StoredObject Wanted { get; set; } = archived;

    public ObjectKey Key => Wanted.Key;

    /// <summary>What the cluster has under its key; null if that is nothing.</summary>
    public StoredObject? Present { get; set; }

    /// <summary>Whether the cluster has this very object, and no other of its name.</summary>
    public bool IsSameObject => Present is { IsReadable: true } ? Present.Uid == Wanted.Uid : Present?.Pair.Value == Wanted.Pair.Value;

    /// <summary>Whether an earlier run has brought it back.</summary>
    public bool IsBack => State == UndoState.Exists && IsSameObject && Present?.Pair.CreateRevision != Wanted.Pair.CreateRevision;

    /// <summary>False if <c>--only</c> names neither it nor an owner.</summary>
    public bool IsSelected { get; private set; } = true;

    public UndoState State { get; private set; }

    /// <summary>The reason for the state; for an object that is created, a warning or nothing.</summary>
    public string Note { get; private set; } = "";

    /// <summary>What is created with it, and before it: its owners, and the claims of a stateful set.</summary>
    public List<PlannedObject> Needs { get; } = [];

    /// <summary>Whether it gets its owner references only at the end. See <see cref="NamespaceWriter"/>.</summary>
    public bool DefersOwners { get; set; }

    /// <summary>Whether the controllers must have seen it before any workload comes back, its owner included.</summary>
    public bool PrecedesWorkloads { get; set; }

    /// <summary>The revision at which this run has created it.</summary>
    public long CreatedAt { get; set; }

    /// <summary>The IPAddress objects that must still be missing when it is created.</summary>
    public List<ObjectKey> FreeAddresses { get; } = [];

    public void Set(UndoState state, string reason) => (State, Note) = (state, reason);

    public void Deselect()
    {
        IsSelected = false;
        DefersOwners = false;
        State = State == UndoState.Create ? UndoState.NotAsked : State;
    }

    public void Warn(string warning) => Note = Note == "" ? warning : $"{Note}; {warning}";

    public void Conflict(string reason, bool isAllowed)
    {
        if (isAllowed)
        {
            Warn(reason);
        }
        else
        {
            Set(UndoState.Failed, $"{reason}. To put it back all the same, add --allow-conflicts");
        }
    }
}
