namespace Netcd.Http.Connections;

/// <summary>What happens to the connection after an exchange.</summary>
internal enum ConnectionDisposition
{
    KeepAlive,
    Close,

    /// <summary>Close, but the client may still be sending its body.</summary>
    CloseUnread,
}
