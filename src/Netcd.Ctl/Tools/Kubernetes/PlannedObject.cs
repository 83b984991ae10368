using Netcd.Ctl.Tools.Kubernetes.Objects;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>What an undo does with an object of the backup.</summary>
internal enum UndoState
{
    Create,

    /// <summary>It was never deleted.</summary>
    Kept,

    /// <summary>Somebody has created it again, or an earlier run has.</summary>
    Exists,

    /// <summary>The cluster makes it anew, or no longer needs it.</summary>
    LeftOut,

    /// <summary>It should come back, but cannot.</summary>
    Failed,
}

internal sealed class PlannedObject(StoredObject archived)
{
    /// <summary>The object as it should be afterwards.</summary>
    public StoredObject Wanted { get; set; } = archived;

    public ObjectKey Key => Wanted.Key;

    public UndoState State { get; private set; }

    /// <summary>The reason for the state; for an object that is created, a warning or nothing.</summary>
    public string Note { get; private set; } = "";

    /// <summary>What is created with it, and before it: its owners, and the claims of a stateful set.</summary>
    public List<PlannedObject> Needs { get; } = [];

    /// <summary>Whether it gets its owner references only at the end. See <see cref="NamespaceWriter"/>.</summary>
    public bool DefersOwners { get; set; }

    /// <summary>The revision at which this run has created it.</summary>
    public long CreatedAt { get; set; }

    /// <summary>The IPAddress objects that must still be missing when it is created.</summary>
    public List<ObjectKey> FreeAddresses { get; } = [];

    public void Set(UndoState state, string reason) => (State, Note) = (state, reason);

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
