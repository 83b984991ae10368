namespace Netcd.LoadTest.Clients;

/// <summary>A client that waits for watch events.</summary>
internal interface IWatcher : IDisposable
{
    void Start();
}
