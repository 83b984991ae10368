namespace Netcd.LoadTest.Clients;

/// <summary>A client that writes one key at a time and waits for the response.</summary>
internal interface IPutClient : IDisposable
{
    /// <summary>Writes a key. Returns false if the server rejects the write or the connection is lost.</summary>
    bool TryPut(int key);
}
