namespace Netcd.Http.Accepting;

/// <summary>Accounts for the streams and watches of a connection. A feature of each connection of a client port. Thread-safe.</summary>
public interface IConnectionMemory
{
    /// <summary>The message for a client that is refused.</summary>
    const string Refusal = "too little memory for more streams, watches or lists on this connection";

    /// <summary>Returns false if the connection must not grow. Otherwise call <see cref="Remove"/> later.</summary>
    bool TryAdd(long bytes);

    void Remove(long bytes);
}
