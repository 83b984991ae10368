using System.Collections.Concurrent;
using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Chaos.Load;

/// <summary>Tracks the highest store index that each member has returned to clients. Thread-safe.</summary>
internal sealed class ObservedIndexTracker
{
    private readonly ConcurrentDictionary<ProcessMember, ulong> _byMember = new();

    /// <summary>Records the <c>X-Etcd-Index</c> of a response.</summary>
    public void Add(ProcessMember member, ulong index) =>
        _byMember.AddOrUpdate(member, index, (_, known) => Math.Max(known, index));

    /// <summary>Returns the highest index that a member has returned, or 0 if none.</summary>
    public ulong HighestOf(ProcessMember member) => _byMember.GetValueOrDefault(member);
}
