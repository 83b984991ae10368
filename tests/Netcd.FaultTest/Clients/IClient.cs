namespace Netcd.FaultTest.Clients;

/// <summary>A .NET library with its default settings. <c>go-client/main.go</c> does the same with Go's.</summary>
internal interface IClient : IDisposable
{
    /// <summary>Between the starts of two calls.</summary>
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <summary>The caller's own limit for a call, as etcdctl's. The other libraries have none by default.</summary>
    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The default of netcd's client.</summary>
    static readonly TimeSpan LockTtl = TimeSpan.FromSeconds(15);

    Task ReadAsync(string key, CancellationToken cancellationToken);

    Task WriteAsync(string key, CancellationToken cancellationToken);

    /// <summary>Reports each value of the observer's counter, until the watch fails or is canceled.</summary>
    Task WatchAsync(long startRevision, Action<string> onValue, CancellationToken cancellationToken);

    /// <summary>Takes a lock, and holds it until the client is disposed.</summary>
    Task LockAsync(string name, Action onLost, CancellationToken cancellationToken);
}
