using System.Text;
using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Mvcc;
using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Records;
using Netcd.Server.Backup;
using Netcd.Wire.Buckets;

namespace Netcd.Ctl.Tools.Undo.Sources;

/// <summary>A file from <c>snapshot save</c>. It is ordered by revision, so each read is one pass, which keeps only its keys.</summary>
/// <param name="path">The file.</param>
/// <param name="skipsHashCheck">Whether to accept it without a valid checksum, as a copy of a member's database has none.</param>
/// <param name="files">The file system.</param>
internal sealed class SnapshotSource(string path, bool skipsHashCheck, IFileSystem files) : UndoSource
{
    private readonly SavedSnapshot _file = SavedSnapshot.Open(path, files);

    public override string Name => "the snapshot";

    public override bool IsCurrent => false;

    public override string OtherSources => ". For an earlier point in time, give an older file, or --backup-url of a continuous backup";

    private MvccStore LeaseStore => field ??= StoredBuckets.Load(_file.Database.Buckets, [MvccBuckets.Leases]);

    public override Task OpenAsync(UndoReport report)
    {
        Open();
        report.Note($"Note: the snapshot has the revisions {Oldest.Revision} to {LastRevision}, without their times. "
            + "What was written or deleted after it is unknown.");
        return Task.CompletedTask;
    }

    /// <summary>Verifies the file, and finds out which revisions it has.</summary>
    public void Open()
    {
        if (!skipsHashCheck && !_file.HasHash)
        {
            throw ArchiveFlags.Error(
                $"{SingleLine.Escape(path)} is not a complete file from \"etcdctl snapshot save\": its trailing checksum is missing. "
                    + "If it is a copy of member/snap/db, add --skip-hash-check");
        }

        if (!skipsHashCheck)
        {
            _file.RequireValidHash();
        }

        try
        {
            Oldest = UndoPoint.Of(Math.Max(1, StoredBuckets.Load(_file.Database.Buckets, [MvccBuckets.Meta]).CompactedRevision));
            LastRevision = Oldest.Revision;
            ReadBucket(MvccBuckets.Keys, (revision, _) => LastRevision = Math.Max(LastRevision, StoredChange.RevisionOf(revision)));
        }
        catch (DataDirectoryException damage) when (skipsHashCheck) // Its own advice is for a member's file.
        {
            throw ArchiveFlags.Error(
                SingleLine.Escape($"{path} {damage.Problem}. Copy it again, or save a file with \"etcdctl snapshot save\""));
        }
    }

    /// <summary>The file does not name its cluster. But what the cluster had at the file's last revision must be in it.</summary>
    /// <remarks>The members come last, since clusters that were started with the same flags have the same IDs.</remarks>
    public override async Task RequireOwnAsync(NetcdV3Client cluster, byte[] prefix, UndoReport report)
    {
        var sample = await UndoOrigin.SampleAsync(cluster, prefix, revisionMax: 0, LastRevision) is { Count: > 0 } then
            ? then
            : (await UndoOrigin.SampleAsync(cluster, prefix, revisionMax: 0)).FindAll(pair => pair.CreateRevision <= LastRevision);
        var old = sample.FindAll(pair => pair.ModRevision <= LastRevision);
        var names = sample.Select(static pair => pair.Key).ToHashSet();
        var saved = Read(new KeySelection(V3KeyRange.All, key => names.Contains(ByteString.CopyFrom(key))), LastRevision);
        var isOwn = old.Count > 0
            ? UndoOrigin.AreShared(old.ConvertAll(saved.Contains))
            : sample.TrueForAll(pair => saved.Exists(one => one.Key == pair.Key && one.CreateRevision == pair.CreateRevision))
                && await HasMemberAsync(cluster, prefix);
        if (!isOwn)
        {
            report.Refuse(
                ExitCode.BadArguments,
                $"the cluster at the endpoints shows no sign that {SingleLine.Escape(path)} comes from it. Check --endpoints and "
                    + "--snapshot. If both are meant, add --other-cluster.");
        }
    }

    public override Task<IEnumerable<KeyValue>> ReadAsync(KeySelection keys) =>
        Task.FromResult<IEnumerable<KeyValue>>(Read(keys, Point.Revision));

    public override Task<ByteString?> FindFirstAsync(IReadOnlyList<ByteString> keys)
    {
        var found = keys is [] ? [] : Replay(new KeySelection(V3KeyRange.All, IsSought), Point.Revision, static _ => { });
        return Task.FromResult(keys.FirstOrDefault(found.ContainsKey));

        bool IsSought(ReadOnlySpan<byte> stored)
        {
            for (var position = 0; position < keys.Count; position++)
            {
                if (stored.SequenceEqual(keys[position].Span))
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>The file has only the leases of its last revision.</summary>
    public override long? TtlOf(long lease) => LeaseStore.Leases.TryFind(lease, out var saved) ? saved.TtlSeconds : null;

    public override Task ReadLaterAsync(KeySelection keys, Func<PastChange, bool> visit)
    {
        var goesOn = true;
        Replay(keys, LastRevision, change => goesOn = goesOn && (change.Pair.ModRevision <= Point.Revision || visit(change)));
        return Task.CompletedTask;
    }

    public override void Dispose()
    {
        _file.Dispose();
        base.Dispose();
    }

    private List<KeyValue> Read(KeySelection keys, long revision)
    {
        var pairs = Replay(keys, revision, static _ => { }).Values.ToList();
        pairs.Sort(static (left, right) => left.Key.Span.SequenceCompareTo(right.Key.Span));
        return pairs;
    }

    /// <summary>Visits the changes up to a revision, and returns the keys that exist then.</summary>
    private Dictionary<ByteString, KeyValue> Replay(KeySelection keys, long until, Action<PastChange> visit)
    {
        var pairs = new Dictionary<ByteString, KeyValue>();
        ReadBucket(MvccBuckets.Keys, (position, stored) =>
        {
            var revision = StoredChange.RevisionOf(position);
            if (revision > until || !keys.Contains(KeyValueFields.Read(stored).Key))
            {
                return;
            }

            var pair = KeyValue.Parser.ParseFrom(stored);
            pair.ModRevision = revision; // A tombstone stores none.
            pairs.Remove(pair.Key, out var previous);
            var change = new PastChange(UndoPoint.Of(revision - 1), pair, previous);
            if (!change.IsDeletion)
            {
                pairs.Add(pair.Key, pair);
            }

            visit(change);
        });
        return pairs;
    }

    private async Task<bool> HasMemberAsync(NetcdV3Client cluster, byte[] prefix)
    {
        var members = new HashSet<string>();
        ReadBucket("members", (id, _) => members.Add(Encoding.ASCII.GetString(id)));
        var header = (await cluster.Keys.RangeAsync(new() { Key = V3KeyRange.Prefix(prefix).Key, CountOnly = true })).Header;
        return members.Contains($"{header.MemberId:x}");
    }

    private void ReadBucket(string name, PairVisitor visit) =>
        _file.Database.Buckets.FirstOrDefault(bucket => bucket.Name == name)?.Read(visit);
}
