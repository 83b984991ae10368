namespace Netcd.Client.V3.Watching;

/// <summary>What happened to a key.</summary>
public enum V3ChangeKind
{
    /// <summary>The key was created or overwritten.</summary>
    Put,

    /// <summary>The key was deleted, or its lease ended.</summary>
    Delete,
}
