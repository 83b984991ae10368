namespace Netcd.Client;

/// <summary>etcd's v2 error codes.</summary>
public enum NetcdErrorCode
{
    /// <summary>No error code: the request was for members, users or roles, or there was no response.</summary>
    None = 0,

    /// <summary>The key does not exist.</summary>
    KeyNotFound = 100,

    /// <summary>The key does not match the condition.</summary>
    CompareFailed = 101,

    /// <summary>The key is a directory.</summary>
    NotAFile = 102,

    /// <summary>A component of the path is a key, not a directory.</summary>
    NotADirectory = 104,

    /// <summary>The key already exists.</summary>
    KeyExists = 105,

    /// <summary>The root cannot be written or deleted.</summary>
    RootIsReadOnly = 107,

    /// <summary>The directory is not empty.</summary>
    DirectoryNotEmpty = 108,

    /// <summary>The user lacks permission, or the user name or password is wrong.</summary>
    Unauthorized = 110,

    /// <summary>The write would exceed the quota of a prefix. Only netcd has this code.</summary>
    QuotaExceeded = 111,

    /// <summary>The request timed out in the cluster, which has no leader or lost it during the request.</summary>
    RaftInternal = 300,

    /// <summary>The events at which a watch should start are no longer in the history.</summary>
    HistoryCleared = 401,
}
