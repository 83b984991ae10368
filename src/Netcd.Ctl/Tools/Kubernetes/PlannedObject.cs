using Netcd.Ctl.Tools.Kubernetes.Objects;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>What an undo does with an object of the backup.</summary>
internal enum Outcome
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

    public Outcome Outcome { get; private set; }

    /// <summary>The reason for the outcome; for an object that is created, a warning or nothing.</summary>
    public string Note { get; private set; } = "";

    /// <summary>Its owners that are created with it.</summary>
    public List<PlannedObject> Owners { get; } = [];

    /// <summary>Whether it gets its owner references only at the end. See <see cref="NamespaceWriter"/>.</summary>
    public bool DefersOwners { get; set; }

    /// <summary>The IPAddress objects that must still be missing when it is created.</summary>
    public List<ObjectKey> FreeAddresses { get; } = [];

    public void Set(Outcome outcome, string reason) => (Outcome, Note) = (outcome, reason);

    public void Warn(string warning) => Note = Note == "" ? warning : $"{Note}; {warning}";

    public void Conflict(string reason, bool isAllowed)
    {
        if (isAllowed)
        {
            Warn(reason);
        }
        else
        {
            Set(Outcome.Failed, $"{reason}. To put it back all the same, add --allow-conflicts");
        }
    }
}
