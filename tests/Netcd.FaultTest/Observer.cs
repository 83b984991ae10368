using System.Collections.Concurrent;
using System.Globalization;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.FaultTest.Clients;

namespace Netcd.FaultTest;

/// <summary>A client of one healthy member. It counts up the key that the others watch, and checks their locks.</summary>
internal sealed class Observer(Target target) : IDisposable
{
    public const string Prefix = "app/settings/";
    public const string Setting = "counter";
    public const string Key = Prefix + Setting;

    private readonly NetcdV3Client _client = new(NetcdPackages.OptionsOf(target));
    private readonly ConcurrentQueue<Change> _changes = [];

    /// <summary>The acknowledged values, in order.</summary>
    public IReadOnlyList<Change> Changes => [.. _changes];

    public async Task CountAsync(CancellationToken stop)
    {
        using var timer = new PeriodicTimer(IClient.Interval);
        for (var value = 1L; !stop.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None); value++)
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(1));
            try
            {
                var revision = await _client.PutAsync(Key, value.ToString(CultureInfo.InvariantCulture), leaseId: 0, timeout.Token);
                _changes.Enqueue(new Change(value, revision, DateTime.UtcNow));
            }
            catch (Exception failure) when (failure is NetcdV3Exception or OperationCanceledException)
            {
                // There is no leader. No client has to see this value.
            }
        }
    }

    public Task WaitForLeaderOtherThanAsync(ProcessMember failed) => Poll.UntilAsync(
        "a healthy member leads",
        async () => await _client.Maintenance.StatusAsync() is { Leader: not 0 } status && status.Leader != failed.V3Id() ? status : null,
        failed.LogTail);

    public async Task<bool> IsLockedAsync(string name) => (await _client.ListAsync(V3KeyRange.Prefix($"{name}/"))).Entries.Count > 0;

    public void Dispose() => _client.Dispose();

    internal sealed record Change(long Value, long Revision, DateTime At);
}
