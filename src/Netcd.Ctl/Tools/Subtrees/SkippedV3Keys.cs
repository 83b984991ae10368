using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The v3 keys that a prefix seems to include but does not: <c>/app</c> for <c>/app/</c>, all for <c>/</c>.</summary>
internal static class SkippedV3Keys
{
    private const int NamedKeysMax = 5;

    /// <summary>Notes them.</summary>
    /// <returns>The number of those keys.</returns>
    public static async Task<long> NoteAsync(Invocation call, NetcdV3Client client, string prefix)
    {
        V3KeyRange[] ranges = prefix switch
        {
            "" => [],
            "/" => [new(V3KeyRange.All.Key, V3KeyRange.Prefix("/").Key), new(V3KeyRange.Prefix("/").End, V3KeyRange.All.End)],
            _ => [new(ByteString.CopyFrom(ArgumentBytes.Encode(prefix[..^1])), ByteString.Empty)],
        };
        var (names, count) = (new List<string>(), 0L);
        try
        {
            foreach (var range in ranges)
            {
                var request = new RangeRequest { Key = range.Key, RangeEnd = range.End, KeysOnly = true, Limit = NamedKeysMax };
                var response = await client.Keys.RangeAsync(request);
                names.AddRange(response.Kvs.Select(key => ArgumentBytes.Decode(key.Key.Span)));
                count += response.Count;
            }
        }
        catch (NetcdV3Exception problem) when (problem.Message == V3Errors.PermissionDenied)
        {
            Note(call, $"Keys outside the v3 prefix {prefix} are skipped. This user may not read them.");
        }

        if (count > 0)
        {
            Note(call, $"Skipping {Pluralizer.Keys(count)} outside the v3 prefix {prefix}: {string.Join(", ", names.Take(NamedKeysMax))}"
                + $"{(count > NamedKeysMax ? " and more" : "")}. For all keys, give the prefix \"\"."
                + (call.Flags.Find("exact") is null || prefix == "/" ? "" : " For only that one, add --exact."));
        }

        return count;
    }

    private static void Note(Invocation call, string text) => call.Console.Errors.WriteLine(SingleLine.Escape($"Note: {text}"));
}
