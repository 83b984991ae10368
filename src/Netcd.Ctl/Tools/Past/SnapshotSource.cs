using System.Buffers.Binary;
using System.Text;
using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Records;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Wire.Buckets;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A file from <c>snapshot save</c>. It is ordered by revision, so each read is one pass, which keeps only its keys.</summary>
/// <param name="path">The file.</param>
/// <param name="skipsHashCheck">Whether to accept it without a valid checksum, as a copy of a member's database has none.</param>
/// <param name="files">The file system.</param>
internal sealed class SnapshotSource(string path, bool skipsHashCheck, IFileSystem files) : PastSource
{
    private const int SliceBytes = 16 * 1024 * 1024;

    /// <summary>A stream reads each larger value by a lookup of its own. Smaller ones take no more memory than their keys.</summary>
    private const int StreamedValueBytes = 512;

    private static readonly KeySelection Names = KeySelection.Of(V3KeyRange.All).WithoutValues();

    private readonly SavedSnapshot _file = SavedSnapshot.Open(path, files);
    private Task _hashCheck = Task.CompletedTask;

    public override string Name => "the snapshot";

    public override bool IsCurrent => false;

    public override string OtherSources => ". For an earlier point in time, give an older file, or --backup-url of a continuous backup";

    public string Path => path;

    private MvccStore LeaseStore => field ??= StoredBuckets.Load(_file.Database.Buckets, [MvccBuckets.Leases]);

    public override Task OpenAsync(Action<string>? note)
    {
        Open(hashesBesideRead: note is null);
        note?.Invoke($"Note: the snapshot has the revisions {Oldest.Revision} to {LastRevision}, without their times. "
            + "What was written or deleted after it is unknown.");
        return Task.CompletedTask;
    }

    /// <summary>Verifies the file, and finds out which revisions it has.</summary>
    /// <param name="hashesBesideRead">Whether the checksum is computed during the first read, which fails if that does not match.</param>
    public void Open(bool hashesBesideRead)
    {
        if (!skipsHashCheck && !_file.HasHash)
        {
            throw CommandException.Usage(
                $"{SingleLine.Escape(path)} is not a complete file from \"etcdctl snapshot save\": its trailing checksum is missing. "
                    + "If it is a copy of member/snap/db, add --skip-hash-check");
        }

        if (!skipsHashCheck && hashesBesideRead)
        {
            _hashCheck = Task.Factory.StartNew(CheckHash, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
        else if (!skipsHashCheck)
        {
            _file.RequireValidHash();
        }

        ReportDamage(() =>
        {
            Oldest = PastPoint.Of(Math.Max(1, StoredBuckets.Load(_file.Database.Buckets, [MvccBuckets.Meta]).CompactedRevision));
            LastRevision = Math.Max(Oldest.Revision, StoredBuckets.ReadRevision(_file.Database.Buckets));
        });

        void CheckHash()
        {
            using var file = SavedSnapshot.Open(path, DataCopy.Files); // Its reads must not count as progress.
            file.RequireValidHash();
        }
    }

    public bool HasMember(ulong id)
    {
        var members = new HashSet<string>();
        _file.Database.Buckets.FirstOrDefault(static bucket => bucket.Name == "members")
            ?.Read((key, _) => members.Add(Encoding.ASCII.GetString(key)));
        return members.Contains($"{id:x}");
    }

    public override Task<IEnumerable<KeyValue>> ReadAsync(KeySelection keys) =>
        Task.FromResult<IEnumerable<KeyValue>>(Read(keys, Point.Revision, int.MaxValue));

    public override IAsyncEnumerable<KeyValue> StreamAsync(KeySelection keys) => Read(keys, Point.Revision, StreamedValueBytes)
        .Select(pair => pair.Value.IsEmpty ? ReadValue(pair) : pair).ToAsyncEnumerable();

    public List<KeyValue> ReadAtEnd(KeySelection keys) => Read(keys, LastRevision, int.MaxValue);

    /// <summary>Reads the changes between the two points, and then what those keys had before. Together, that is one pass.</summary>
    public override async Task<List<KeyDifference>> CompareWithAsync(KeySelection keys, PointInTime later)
    {
        var (start, changed) = (Point.Revision, new HashSet<ByteString>());
        await MoveToAsync(later, cluster: null);
        var after = Replay(keys, start, Point.Revision, change => changed.Add(change.Pair.Key));
        return KeyDifference.Between(changed.Count == 0 ? [] : Read(KeySelection.Of(changed), start, int.MaxValue), after.Values);
    }

    /// <summary>One pass finds all of them.</summary>
    public override Task<ByteString?> FindFirstAsync(IReadOnlyList<ByteString> keys)
    {
        var found = keys is [] ? [] : Replay(KeySelection.Of(keys), after: 0, Point.Revision, static _ => { });
        return Task.FromResult(keys.FirstOrDefault(found.ContainsKey));
    }

    /// <summary>The file has only the leases of its last revision.</summary>
    public override long? TtlOf(long lease) => LeaseStore.Leases.TryFind(lease, out var saved) ? saved.TtlSeconds : null;

    public override Task ReadLaterAsync(KeySelection keys, Func<PastChange, bool> visit)
    {
        var goesOn = true;
        Replay(keys, after: 0, LastRevision, change => goesOn = goesOn && (change.Pair.ModRevision <= Point.Revision || visit(change)));
        return Task.CompletedTask;
    }

    public override void Dispose() => _file.Dispose();

    private KeyValue ReadValue(KeyValue name)
    {
        var pair = name;
        ReadChanges(name.ModRevision - 1, name.ModRevision, sliceBytes: 1, (position, stored) => pair =
            StoredChange.RevisionOf(position) == name.ModRevision && KeyValueFields.Read(stored).Key.SequenceEqual(name.Key.Span)
                ? KeyValue.Parser.ParseFrom(stored)
                : pair);
        return pair;
    }

    /// <summary>Leaves out the values that are larger than a limit.</summary>
    private List<KeyValue> Read(KeySelection keys, long revision, int valueBytesMax) =>
        [.. Replay(keys, after: 0, revision, static _ => { }, valueBytesMax).Values.OrderBy(static one => one.Key, KeySelection.KeyOrder)];

    /// <summary>Visits the changes between two revisions, and returns those of their keys that exist at the end.</summary>
    private Dictionary<ByteString, KeyValue> Replay(
        KeySelection keys, long after, long until, Action<PastChange> visit, int valueBytesMax = int.MaxValue)
    {
        var pairs = new Dictionary<ByteString, KeyValue>();
        ReadChanges(after, until, SliceBytes, (position, stored) =>
        {
            var revision = StoredChange.RevisionOf(position);
            var fields = KeyValueFields.Read(stored);
            if (revision > until || !keys.Contains(fields.Key))
            {
                return;
            }

            var pair = (fields.Value.Length > valueBytesMax ? Names : keys).WithoutValue(fields) ?? KeyValue.Parser.ParseFrom(stored);
            pair.ModRevision = revision; // A tombstone stores none.
            pairs.Remove(pair.Key, out var previous);
            var change = new PastChange(PastPoint.Of(revision - 1), pair, previous);
            if (!change.IsDeletion)
            {
                pairs.Add(pair.Key, pair);
            }

            visit(change);
        });
        return pairs;
    }

    /// <summary>Reads slices of the bucket of keys, from after one revision until it has passed another.</summary>
    private void ReadChanges(long after, long until, int sliceBytes, PairVisitor visit)
    {
        var (last, lastBytes) = (new byte[byte.MaxValue], sizeof(long));
        BinaryPrimitives.WriteInt64BigEndian(last, after + 1); // A position is longer, so it follows its revision alone.
        PairVisitor note = (position, stored) =>
        {
            visit(position, stored);
            lastBytes = position.TryCopyTo(last) ? position.Length : lastBytes;
        };
        ReportDamage(() =>
        {
            while (!_file.Database.ReadSlice(MvccBuckets.Keys, last[..lastBytes], sliceBytes, note)
                && BinaryPrimitives.ReadInt64BigEndian(last) <= until)
            {
                // It has read one slice.
            }
        });
        _hashCheck.GetAwaiter().GetResult();
    }

    private void ReportDamage(Action read)
    {
        try
        {
            read();
        }
        catch (DataDirectoryException damage) when (skipsHashCheck) // Its own advice is for a member's file.
        {
            throw CommandException.Usage(
                SingleLine.Escape($"{path} {damage.Problem}. Copy it again, or save a file with \"etcdctl snapshot save\""));
        }
        catch
        {
            _hashCheck.GetAwaiter().GetResult(); // A wrong checksum is the better explanation.
            throw;
        }
    }
}
