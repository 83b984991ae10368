namespace Netcd.TestKit.Processes;

/// <summary>A relay whose connections can go silent without being closed, as those to a frozen member do.</summary>
public sealed class FreezingRelay : IDisposable
{
    private readonly TcpRelay _relay;
    private volatile Link _link = new();

    public FreezingRelay(int target) => _relay = new TcpRelay(target, (_, _) => (_link, _link));

    public string Url => _relay.Url;

    /// <summary>No byte passes any more, on old connections or on new ones.</summary>
    public void Freeze() => _link.IsFrozen = true;

    /// <summary>New connections work, as behind a load balancer that has dropped the frozen member.</summary>
    public void FreezeOpenConnections() => Interlocked.Exchange(ref _link, new Link()).IsFrozen = true;

    public void Dispose() => _relay.Dispose();

    private sealed class Link : TcpRelay.ILink
    {
        private readonly TaskCompletionSource _never = new();

        public bool IsFrozen { get; set; }

        public TimeSpan Delay => TimeSpan.Zero;

        public Task WaitUntilOpenAsync(CancellationToken cancellationToken) =>
            IsFrozen ? _never.Task.WaitAsync(cancellationToken) : Task.CompletedTask;
    }
}
