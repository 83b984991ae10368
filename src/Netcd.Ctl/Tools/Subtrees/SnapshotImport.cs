using System.Text;
using System.Text.Json;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Disk;
using Netcd.Disk.Reading;
using Netcd.Store.V2;
using Netcd.Store.V2.Persistence;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>Implements <c>import --snap</c> of etcd 2.3's etcdctl, which writes the keys of a snapshot file to a running cluster.</summary>
internal static class SnapshotImport
{
    private const int HeaderBytes = 9; // The header of an etcd 0.4 snapshot: a checksum and a newline.

    private static readonly TimeSpan TimeToLiveMin = TimeSpan.FromMinutes(5);

    public static async Task<int> RunAsync(Invocation call)
    {
        var file = call.Flags.Text("snap");
        var clients = ImportCommand.ClientsOf(call);
        var keys = KeysOf(call, file);
        call.Console.Output.WriteLine($"starting to import snapshot {file} with {clients} clients");
        using var cluster = await V2Session.OpenAsync(call);
        using var progress = call.Console.Progress.Begin("importing", ProgressUnit.Keys, keys.Count);
        var written = 0;
        try
        {
            await Parallel.ForEachAsync(keys, new ParallelOptions { MaxDegreeOfParallelism = clients }, async (key, stop) =>
            {
                await cluster.Client.Keys.SetAsync(key.Path, key.Value, new WriteOptions { TimeToLive = key.TimeToLive }, stop);
                Interlocked.Increment(ref written);
                progress.Add(amount: 1);
            });
        }
        catch (NetcdException problem)
        {
            throw FailureMessages.ErrorOf(call, problem, $"{written} of {keys.Count} keys are imported; the import can be repeated.\n");
        }

        call.Console.Output.WriteLine($"finished importing {written} keys");
        return ExitCode.Success;
    }

    private static List<Key> KeysOf(Invocation call, string file)
    {
        var (store, top) = Load(file);
        var keys = new List<Key>();
        foreach (var path in call.Flags.List("hidden").Prepend("/"))
        {
            var node = store.Peek(top.Append(Encoding.UTF8.GetBytes(path)))
                ?? throw CommandException.Error(ExitCode.ServerError, $"there is no key {path} in {file}");
            Add(keys, node, top);
        }

        return keys;
    }

    private static void Add(List<Key> keys, StoreNode top, KeyPath root)
    {
        var pending = new Stack<StoreNode>([top]);
        while (pending.TryPop(out var node))
        {
            if (node.Value is { } value)
            {
                var path = node.Path.ToString();
                keys.Add(new Key(root.IsRoot ? path : path[root.Span.Length..], value, TimeToLiveOf(node)));
            }

            foreach (var child in node.Children.Where(child => !child.Path.Name.StartsWith("_"u8)).Reverse())
            {
                pending.Push(child);
            }
        }
    }

    /// <summary>Returns the remaining TTL. As in etcdctl, a key that has expired or is about to gets five minutes.</summary>
    private static TimeSpan? TimeToLiveOf(StoreNode node)
    {
        if (node.ExpirationNs == 0)
        {
            return null;
        }

        var left = DateTime.UnixEpoch.AddTicks(node.ExpirationNs / 100) - DateTime.UtcNow;
        return left < TimeToLiveMin ? TimeToLiveMin : left;
    }

    /// <summary>
    /// Loads a snapshot of etcd 0.4, 2 or 3, or a store's JSON. Also returns the path under which the client keys are stored.
    /// </summary>
    private static (V2Store Store, KeyPath Top) Load(string file)
    {
        try
        {
            if (ReadBinarySnapshot(file) is { } snapshot)
            {
                return (V2Store.Load(snapshot.OpenData()), KeySpaces.Client);
            }

            var store = V2Store.Load([StoreJsonOf(File.ReadAllBytes(file))]);
            return (store, KeyPath.Root);
        }
        catch (Exception problem) when (
            problem is IOException or UnauthorizedAccessException or V2StoreFormatException or JsonException or FormatException
                or InvalidOperationException or KeyNotFoundException)
        {
            throw new CommandException(ExitCode.BadArguments, $"cannot read snapshot file {file}\nError:  {problem.Message}");
        }
    }

    /// <summary>Reads a binary snapshot from a data directory. Returns null if the file starts with text.</summary>
    private static StoredSnapshot? ReadBinarySnapshot(string file)
    {
        using (var stream = File.OpenRead(file))
        {
            if (stream.ReadByte() is '{' or (>= '0' and <= '9') or (>= 'a' and <= 'f'))
            {
                return null;
            }
        }

        return new DirectoryReader(SourceDirectory.Files, new DataDirectoryOptions { Path = "." }).ReadSnapshot(file);
    }

    private static ReadOnlyMemory<byte> StoreJsonOf(byte[] content)
    {
        if (content is [(byte)'{', ..])
        {
            return content;
        }

        using var frame = JsonDocument.Parse(content.AsMemory(Math.Min(HeaderBytes, content.Length)));
        return frame.RootElement.GetProperty("state").GetBytesFromBase64();
    }

    private sealed record Key(string Path, ReadOnlyMemory<byte> Value, TimeSpan? TimeToLive);
}
