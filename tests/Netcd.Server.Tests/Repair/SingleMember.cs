using System.Buffers;
using System.Text;
using Netcd.Disk.Files;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Repair;

/// <summary>Fills a member without peers, and damages its files.</summary>
internal static class SingleMember
{
    public const string Db = "/data/member/snap/db";
    public const int Keys = 30;
    public const int PageBytes = 4096;

    /// <summary>Small segments and frequent snapshots, so that the log does not have all keys.</summary>
    public static readonly MemberOptions Options =
        new() { Name = "default", DataDirectory = "/data", ServesV3 = true, SnapshotCount = 25, SegmentBytes = 4000 };

    public static string ValueOf(int key) => $"<value {key}>".PadRight(1000, '.');

    /// <summary>Key N gets revision N + 2. A v2 key and a later put follow the last snapshot.</summary>
    public static async Task FillAsync(RunningMember running)
    {
        for (var key = 0; key < Keys; key++)
        {
            await PutAsync(running, $"k{key}", ValueOf(key));
            await SettleAsync(running);
        }

        await running.PutAsync("/old", "<v2 old>");
        await running.PutAsync("/new", "<v2 new>");
        await PassAsync(running, seconds: 1);
    }

    public static async Task PutAsync(RunningMember running, string key, string value) => Assert.IsType<ProposalResult.V3Applied>(
        await running.Member.Proposals.ProposeRequestAsync(
            EntryKind.Put, V3ReplicationTests.Put(key, value), int.MaxValue, CancellationToken.None));

    public static async Task CompactAsync(RunningMember running)
    {
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(1, (ulong)running.Member.V3.Store.CurrentRevision);
        Assert.IsType<ProposalResult.V3Applied>(await running.Member.Proposals.ProposeRequestAsync(
            EntryKind.Compaction, request.WrittenMemory, int.MaxValue, CancellationToken.None));
    }

    public static string? Read(RunningMember running, string key) =>
        ((V3Result.Found)running.Member.V3.Store.Range(new RangeRequest(KeyRange.Of(Encoding.ASCII.GetBytes(key))))).Keys is [var found]
            ? Encoding.ASCII.GetString(found.ReadFields().Value)
            : null;

    public static async Task PassAsync(RunningMember running, int seconds)
    {
        for (var tick = 0; tick < 10 * seconds; tick++)
        {
            running.Clock.Advance(Options.HeartbeatInterval);
            await running.Member.DrainInboxAsync();
            await SettleAsync(running);
        }
    }

    /// <summary>Returns the newest file of a directory that has a text.</summary>
    public static string FileWith(MemoryFileSystem files, string directory, string text) =>
        files.List(directory).Select(name => $"{directory}/{name}").Last(path => OffsetsOf(files, path, text).Count > 0);

    /// <summary>Changes a byte after each copy of a text, used or free.</summary>
    public static void Flip(MemoryFileSystem files, string path, string text) =>
        OffsetsOf(files, path, text).ForEach(offset => Write(files, path, offset + text.Length, "!"u8));

    /// <summary>Zeroes each page that has a text.</summary>
    public static void Zero(MemoryFileSystem files, string path, string text) =>
        OffsetsOf(files, path, text).ForEach(offset => Write(files, path, offset / PageBytes * PageBytes, new byte[PageBytes]));

    /// <summary>Makes each sector unreadable that has a text.</summary>
    public static void Break(MemoryFileSystem files, string path, string text) =>
        OffsetsOf(files, path, text).ForEach(offset => files.BreakSector(path, offset));

    public static void Write(MemoryFileSystem files, string path, long offset, ReadOnlySpan<byte> bytes)
    {
        using var file = files.Open(path, FileOpenMode.Edit);
        file.Write(offset, bytes);
    }

    private static List<int> OffsetsOf(MemoryFileSystem files, string path, string text)
    {
        var content = Encoding.Latin1.GetString(files.ReadAll(path));
        return [.. Enumerable.Range(0, content.Length).Where(at => content.AsSpan(at).StartsWith(text, StringComparison.Ordinal))];
    }

    private static async Task SettleAsync(RunningMember running)
    {
        do
        {
            await running.Member.DrainInboxAsync();
        }
        while (running.Member.IsSavingSnapshot);
    }
}
