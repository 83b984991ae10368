using System.Collections.Concurrent;
using System.Diagnostics;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster.Recording;

/// <summary>Records the writes attempted under one directory and those that the cluster acknowledged. Thread-safe.</summary>
internal sealed class WriteRecord(string directory)
{
    private readonly ConcurrentDictionary<string, string> _attempted = new(StringComparer.Ordinal);
    private readonly ConcurrentQueue<StoredWrite> _acknowledged = [];
    private readonly ConcurrentQueue<string> _failed = [];
    private readonly Lock _gate = new();
    private long _lastTimestamp = Stopwatch.GetTimestamp();
    private TimeSpan _longestPause;

    /// <summary>The directory that contains all keys.</summary>
    public string KeyDirectory { get; } = directory;

    public IReadOnlyCollection<StoredWrite> Acknowledged => _acknowledged;

    /// <summary>Error responses. Such a write may still have been applied.</summary>
    public IReadOnlyCollection<string> Failed => _failed;

    public int AttemptCount => _attempted.Count;

    public void RecordAttempt(string key, string value) => Assert.True(_attempted.TryAdd(key, value), $"{key} is written twice.");

    public void Acknowledge(StoredWrite write)
    {
        _acknowledged.Enqueue(write);
        lock (_gate)
        {
            _longestPause = TimeSpan.FromTicks(Math.Max(_longestPause.Ticks, Stopwatch.GetElapsedTime(_lastTimestamp).Ticks));
            _lastTimestamp = Stopwatch.GetTimestamp();
        }
    }

    public void RecordFailure(ProcessMember member, RawResponse response) =>
        _failed.Enqueue($"{member.Name}: {response.Status} {response.Body.TrimEnd()}");

    /// <summary>Returns the longest gap between acknowledgements since the last call, and resets it.</summary>
    public TimeSpan TakeLongestPause()
    {
        lock (_gate)
        {
            var longest = _longestPause;
            _longestPause = TimeSpan.Zero;
            return longest;
        }
    }

    /// <summary>Checks that a member has every acknowledged write unchanged, and no write that was never attempted.</summary>
    public void AssertKept(ProcessMember member, IReadOnlyList<StoredWrite> stored)
    {
        var byKey = stored.ToDictionary(write => write.Key, StringComparer.Ordinal);
        foreach (var write in _acknowledged)
        {
            Assert.True(byKey.TryGetValue(write.Key, out var kept), $"{member.Name} lost {write}.\n{member.LogTail()}");
            Assert.Equal(write, kept);
        }

        foreach (var write in stored)
        {
            Assert.True(
                _attempted.TryGetValue(write.Key, out var value) && value == write.Value,
                $"{member.Name} has {write}, which nobody wrote.");
        }
    }
}
