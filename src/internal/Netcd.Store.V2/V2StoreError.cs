namespace Netcd.Store.V2;

/// <summary>A failed store operation, with the error code and message of etcd's v2 API.</summary>
/// <param name="Code">One of <see cref="V2StoreErrorCode"/>.</param>
/// <param name="Message">The code's fixed message.</param>
/// <param name="Cause">Raw bytes, usually the key with its key space prefix. May be empty.</param>
/// <param name="Index">The store index at the time of the error.</param>
public sealed record V2StoreError(V2StoreErrorCode Code, string Message, byte[] Cause, ulong Index)
{
    internal V2StoreError(V2StoreErrorCode code, ReadOnlySpan<byte> cause, ulong index)
        : this(code, MessageOf(code), cause.ToArray(), index)
    {
    }

    private static string MessageOf(V2StoreErrorCode code) => code switch
    {
        V2StoreErrorCode.KeyNotFound => "Key not found",
        V2StoreErrorCode.CompareFailed => "Compare failed",
        V2StoreErrorCode.NotAFile => "Not a file",
        V2StoreErrorCode.NotADirectory => "Not a directory",
        V2StoreErrorCode.KeyExists => "Key already exists",
        V2StoreErrorCode.RootIsReadOnly => "Root is read only",
        V2StoreErrorCode.DirectoryNotEmpty => "Directory not empty",
        V2StoreErrorCode.HistoryCleared => "The event in requested index is outdated and cleared",
        _ => throw new ArgumentOutOfRangeException(nameof(code), code, "No such error of the store."),
    };
}

/// <summary>The v2 error codes that the store produces.</summary>
public enum V2StoreErrorCode
{
    KeyNotFound = 100,
    CompareFailed = 101,
    NotAFile = 102,
    NotADirectory = 104,
    KeyExists = 105,
    RootIsReadOnly = 107,
    DirectoryNotEmpty = 108,
    HistoryCleared = 401,
}
