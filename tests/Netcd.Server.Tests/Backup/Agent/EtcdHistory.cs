using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using Netcd.Wire;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>A model of etcd's revisions. It shares no code with the store.</summary>
internal sealed class EtcdHistory(TimeProvider time)
{
    private readonly List<Step> _steps = [new([], ImmutableSortedDictionary.Create<string, Change>(StringComparer.Ordinal), default)];

    public long Revision => _steps.Count;

    public ImmutableSortedDictionary<string, Change> Keys => _steps[^1].Keys;

    public IReadOnlyList<Change> ChangesAt(long revision) => _steps[(int)revision - 1].Changes;

    public ImmutableSortedDictionary<string, Change> KeysAt(long revision) => _steps[(int)revision - 1].Keys;

    public long RevisionAt(DateTimeOffset moment) => _steps.FindLastIndex(step => step.Time <= moment) + 1;

    /// <summary>Describes the keys at a revision; null for one that it has not reached.</summary>
    public string? Describe(long revision) => revision > Revision ? null : string.Join(' ', KeysAt(revision).Values);

    /// <summary>Makes one revision, unless nothing changes. A null value deletes its key.</summary>
    public void Write(params IEnumerable<(string Key, string? Value, long Lease)> writes)
    {
        var keys = Keys;
        var changes = new List<Change>();
        foreach (var (key, value, lease) in writes)
        {
            var old = keys.GetValueOrDefault(key);
            if (value is not null)
            {
                changes.Add(new Change(key, value, old?.Created ?? Revision + 1, Revision + 1, (old?.Version ?? 0) + 1, lease));
                keys = keys.SetItem(key, changes[^1]);
            }
            else if (old is not null)
            {
                changes.Add(new Change(key, Value: null, Created: 0, Revision + 1, Version: 0, Lease: 0));
                keys = keys.Remove(key);
            }
        }

        if (changes.Count > 0)
        {
            _steps.Add(new Step(changes, keys, time.GetUtcNow()));
        }
    }

    /// <summary>Returns the history of a cluster that was restored from a snapshot at a revision.</summary>
    public EtcdHistory CopyUpTo(long revision)
    {
        var copy = new EtcdHistory(time);
        copy._steps.AddRange(_steps[1..(int)revision]);
        return copy;
    }

    private sealed record Step(IReadOnlyList<Change> Changes, ImmutableSortedDictionary<string, Change> Keys, DateTimeOffset Time);

    internal sealed record Change(string Key, string? Value, long Created, long Modified, long Version, long Lease)
    {
        public override string ToString() => $"{Key}={Value}/{Created}/{Modified}/{Version}/{Lease}";

        /// <param name="isStored">Whether it is for a database, in which a tombstone has no revision.</param>
        public byte[] Encode(bool isStored)
        {
            var output = new ArrayBufferWriter<byte>();
            new ProtoWriter(output).Bytes(field: 1, Encoding.UTF8.GetBytes(Key));
            Number(field: 2, Created);
            Number(field: 3, Value is null && isStored ? 0 : Modified);
            Number(field: 4, Version);
            if (!string.IsNullOrEmpty(Value))
            {
                new ProtoWriter(output).Bytes(field: 5, Encoding.UTF8.GetBytes(Value));
            }

            Number(field: 6, Lease);
            return output.WrittenSpan.ToArray();

            void Number(int field, long number)
            {
                if (number != 0)
                {
                    new ProtoWriter(output).Varint(field, (ulong)number);
                }
            }
        }
    }
}
