using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Ctl.Tools.Subtrees;
using Netcd.Server.Backup;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>Reads what the v2 API hides from the data directory of a member, which may be running.</summary>
internal sealed class StoredV2Data(V2Store store)
{
    /// <exception cref="CommandException">The directory is unreadable, or belongs to none of these members.</exception>
    public static StoredV2Data Read(Invocation call, IReadOnlyList<string> members)
    {
        var directory = SourceDirectory.Of(call);
        try
        {
            using var step = call.Console.Progress.Begin("reading the v2 keys");
            var content = SourceDirectory.ReaderOf(call.Console, directory).Read().Content;
            return members.Contains($"{content.Metadata.Member}")
                ? new StoredV2Data(LogReplay.RunV2(content, nowNs: 0))
                : throw CommandException.Error(
                    ExitCode.BadArguments,
                    $"--data-dir {directory.Path} belongs to member {content.Metadata.Member}, which is not in the v2 cluster. "
                        + "Nothing was changed.");
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw CommandException.Error(ExitCode.BadArguments, problem.Message);
        }
    }

    /// <summary>Returns the hidden keys and directories below a directory.</summary>
    public IEnumerable<string> FindHidden(string top)
    {
        var pending = new Stack<StoreNode>(store.Peek(KeySpaces.Client.Append(Encoding.UTF8.GetBytes(top))) is { } root ? [root] : []);
        while (pending.TryPop(out var node))
        {
            foreach (var child in node.Children)
            {
                pending.Push(child);
                if (child.Path.Name.StartsWith("_"u8))
                {
                    var path = child.Path.ToString()[KeySpaces.Client.Span.Length..];
                    yield return Utf8.IsValid(child.Path.Span) ? path : path.Replace("\ufffd", InvalidUtf8.Mark, StringComparison.Ordinal);
                }
            }
        }
    }

    /// <summary>Returns a user's bcrypt hash; null if there is none.</summary>
    public string? FindPasswordHash(string user)
    {
        if (store.Peek(KeySpaces.Auth.Append(Encoding.UTF8.GetBytes($"/users/{user}")))?.Value is not { } stored)
        {
            return null;
        }

        using var json = JsonDocument.Parse(stored);
        return json.RootElement.TryGetProperty("password", out var hash) && hash.ToString() is ['$', ..] text ? text : null;
    }
}
