using Netcd.Disk.Backend;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Persistence;
using Netcd.Raft.Log;
using Netcd.Server.State;

namespace Netcd.Server.V3;

/// <summary>Applies v3 entries to the buckets of a <c>db</c> without starting a member. Loads all data into memory.</summary>
public static class V3LogReplay
{
    private const long LeaseTtlSecondsMin = 2; // That of the default election timeout.

    private static readonly string[] UserBuckets = [MvccBuckets.Auth, MvccBuckets.Users, MvccBuckets.Roles];

    /// <summary>Applies the entries to keys, leases and alarms.</summary>
    /// <returns>
    /// The new buckets, and the entries that a member must still apply: the changes of users and roles. Only a member can hash a
    /// password, and no such change depends on a key.
    /// </returns>
    /// <exception cref="MvccFormatException">A bucket is malformed.</exception>
    public static (IReadOnlyList<BucketSource> Buckets, Entry[] Remaining) Run(
        IReadOnlyList<BucketSource> buckets, IEnumerable<Entry> entries)
    {
        var state = AppliedState.Load(snapshotData: null, (names, visit) =>
        {
            foreach (var bucket in names.SelectMany(name => buckets.Where(bucket => bucket.Name == name)))
            {
                bucket.Read((key, value) => visit(bucket.Name, key, value));
            }

            return 0;
        });
        var (applier, remaining) = (new MvccCommandApplier(state.V3Store, LeaseTtlSecondsMin), new List<Entry>());
        foreach (var entry in entries)
        {
            var command = V3CommandCodec.Decode(entry.Data);
            if (command is null or V3Command.AuthChange)
            {
                remaining.Add(entry);
            }

            // Users also change here, because they decide whether the later requests are allowed.
            if (command is not null && !(command is V3Command.AuthChange && state.HasInactiveUsers))
            {
                applier.Apply(command, hasWaiter: false, command.Rules);
            }
        }

        return (
            [
                .. state.Freeze().Buckets.Where(static bucket => !UserBuckets.Contains(bucket.Name)),
                .. buckets.Where(static bucket => UserBuckets.Contains(bucket.Name)),
            ],
            [.. remaining]);
    }
}
