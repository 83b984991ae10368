using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;

namespace Netcd.Ctl.Tools.Trial;

/// <summary>The keys in which the learner and an etcd member differ at one revision. It has no values, which may be secret.</summary>
/// <param name="Revision">The revision.</param>
/// <param name="Count">How many keys differ.</param>
/// <param name="First">The first of them.</param>
internal sealed record KeyDifferences(long Revision, long Count, IReadOnlyList<(string Key, string Difference)> First)
{
    private const int ListedMax = 100;
    private const int PageKeys = 500;

    /// <summary>Reads all keys of both members, at the newest revision that both have.</summary>
    /// <exception cref="NetcdV3Exception">A member refuses a read.</exception>
    public static async Task<KeyDifferences> FindAsync(NetcdV3Client learner, NetcdV3Client etcd, ProgressLine progress)
    {
        var revision = Math.Min(await ReadRevisionAsync(etcd), await ReadRevisionAsync(learner));
        await using var ours = KeysOf(ReadAsync(learner, revision)).GetAsyncEnumerator();
        await using var theirs = KeysOf(ReadAsync(etcd, revision).ShowProgress(progress, "comparing")).GetAsyncEnumerator();
        var (own, other) = (await NextAsync(ours), await NextAsync(theirs));
        var (first, count) = (new List<(string, string)>(), 0L);
        while ((own ?? other) is not null)
        {
            var order = own is null ? 1 : other is null ? -1 : own.Key.Span.SequenceCompareTo(other.Key.Span);
            var (left, right) = (order <= 0 ? own : null, order >= 0 ? other : null);
            if (Describe(left, right) is { } difference && ++count <= ListedMax)
            {
                first.Add((ArgumentBytes.Decode((left ?? right)!.Key.Span), difference)); // One of them has the key.
            }

            own = left is null ? own : await NextAsync(ours);
            other = right is null ? other : await NextAsync(theirs);
        }

        return new(revision, count, first);
    }

    private static string? Describe(KeyValue? own, KeyValue? other) =>
        own is null ? "is missing in netcd"
        : other is null ? "is missing in etcd"
        : own.Value != other.Value ? "has another value"
        : !own.Equals(other) ? "has another revision, version or lease"
        : null;

    private static async Task<KeyValue?> NextAsync(IAsyncEnumerator<KeyValue> keys) => await keys.MoveNextAsync() ? keys.Current : null;

    private static async Task<long> ReadRevisionAsync(NetcdV3Client member) =>
        (await member.Keys.RangeAsync(new RangeRequest { Key = V3KeyRange.All.Key, Serializable = true })).Header.Revision;

    private static IAsyncEnumerable<KeyValue> KeysOf(IAsyncEnumerable<RangeResponse> pages) => pages.SelectMany(static page => page.Kvs);

    private static async IAsyncEnumerable<RangeResponse> ReadAsync(NetcdV3Client member, long revision)
    {
        var request = new RangeRequest
        {
            Key = V3KeyRange.All.Key,
            RangeEnd = V3KeyRange.All.End,
            Revision = revision,
            Limit = PageKeys,
            Serializable = true,
        };
        while (true)
        {
            var page = await member.Keys.RangeAsync(request);
            yield return page;
            if (!page.More)
            {
                yield break;
            }

            request.Key = ByteString.CopyFrom([.. page.Kvs[^1].Key.Span, 0]);
        }
    }
}
