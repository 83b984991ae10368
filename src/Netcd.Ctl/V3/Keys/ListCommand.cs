using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V3.Keys;

/// <summary>The command <c>ls</c> for v3, which treats a slash in a key as the end of a directory. It reads no values.</summary>
internal static class ListCommand
{
    /// <summary>etcd counts the rest of the range for each page, so a long listing needs large ones.</summary>
    private const int KeysPerRecursivePage = 10_000;

    private const int KeysPerPage = 500;

    public static Command Command { get; } = new("ls", "Lists the keys below a path, without their values")
    {
        Arguments = "[options] [path]",
        Description = "A name that ends in a slash stands for all keys that begin with it.",
        Flags =
        [
            new(FlagKind.Switch, "recursive, r", "list every key below the path"),
            new(FlagKind.Switch, "tree", "draw every key below the path as a tree"),
        ],

        // A listing of v3 is always sorted, and always marks its directories.
        ExtraFlags = [new(FlagKind.Switch, "sort", ""), new(FlagKind.Switch, "p", "")],
        Run = call =>
        {
            var path = call.Arguments is [var given] ? given : "";
            var directory = path is "" or [.., '/'] ? path : $"{path}/";
            return V3Session.RunAsync(
                call, waitsForever: false, client => ListAsync(call, client, path, directory), found => ReportOf(call, found, directory));
        },
    };

    /// <summary>Reads at one revision. Unless all keys are wanted, it skips the rest of a directory that a page ends in.</summary>
    private static async Task<RangeResponse> ListAsync(Invocation call, NetcdV3Client client, string path, string directory)
    {
        var isRecursive = call.Flags.Switch("recursive") || call.Flags.Switch("tree");
        var prefix = V3KeyCommands.BytesOf(directory);
        var range = V3KeyRange.Prefix(prefix);
        var request = new RangeRequest
        {
            Key = range.Key,
            RangeEnd = range.End,
            KeysOnly = true,
            Limit = isRecursive ? KeysPerRecursivePage : KeysPerPage,
        };
        var found = new RangeResponse();
        for (var hasMore = true; hasMore;)
        {
            var page = await client.Keys.RangeAsync(request);
            found.Header ??= page.Header;
            request.Revision = found.Header.Revision;
            foreach (var pair in page.Kvs)
            {
                // Without a path, /app/ is a directory of the top level, as app/ is.
                var start = Math.Max(prefix.Length, 1);
                var slash = isRecursive ? -1 : pair.Key.Span[start..].IndexOf((byte)'/');
                var entry = slash < 0 ? pair : new KeyValue { Key = ByteString.CopyFrom(pair.Key.Span[..(start + slash + 1)]) };
                request.Key = slash < 0 ? ByteString.CopyFrom([.. pair.Key.Span, 0]) : V3KeyRange.Prefix(entry.Key).End;
                if (found.Kvs is not [.., var last] || last.Key != entry.Key)
                {
                    found.Kvs.Add(entry);
                }
            }

            hasMore = page.More && request.Key != range.End;
        }

        if (found.Kvs is [] && path != directory)
        {
            (request.Key, request.RangeEnd) = (V3KeyCommands.BytesOf(path), ByteString.Empty);
            found.Kvs.Add((await client.Keys.RangeAsync(request)).Kvs);
        }

        found.Count = found.Kvs.Count;
        await (found.Count == 0 ? call.OnNothingFound() : Task.CompletedTask);
        return found.Count > 0 || path is "" or "/" ? found : throw V3Exit.Fail($"there is no key at or below {SingleLine.Escape(path)}");
    }

    private static V3Report ReportOf(Invocation call, RangeResponse found, string directory) =>
        KeyResults.Of(found, valuesOnly: false) with
        {
            Simple = output =>
            {
                string[] keys = [.. found.Kvs.Select(static pair => ArgumentBytes.Decode(pair.Key.Span))];
                if (call.Flags.Switch("tree") && keys is [var first, ..] && first.StartsWith(directory, StringComparison.Ordinal))
                {
                    output.Lines(TreeDrawing.Draw(directory, keys));
                    return;
                }

                foreach (var pair in found.Kvs)
                {
                    output.Data(pair.Key);
                }
            },
        };
}
