using System.Net;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.V2.Keys;

namespace Netcd.Ctl.Connections;

/// <summary>Selects the API of netcdctl's own commands, and reports the keys that the other API has in the same place.</summary>
internal static class ApiChoice
{
    private const int NamedKeysMax = 5;

    public static CommandFlag Flag { get; } =
        new(FlagKind.Text, "api", "2 or 3: the API whose keys are meant (default: 2)") { Choices = ["2", "3"] };

    /// <summary>Ignores <c>ETCDCTL_API</c>: a job that exports v2 keys must not switch because a profile sets it.</summary>
    /// <exception cref="CommandException">The API is unknown.</exception>
    public static bool IsV3(Invocation call) => call.Flags.Text("api") switch
    {
        "" or "2" or "v2" or "V2" => false,
        "3" or "v3" or "V3" => true,
        var other => throw new CommandException(ExitCode.BadArguments, $"Error:  --api is 2 or 3, not {SingleLine.Escape(other)}"),
    };

    /// <summary>Like <see cref="IsV3"/>, but notes a write to v2 that the user may not expect. It can block a rollback to etcd.</summary>
    public static bool WritesV3(Invocation call)
    {
        if (call.Flags.Text("api").Length == 0 && call.Variable("ETCDCTL_API") == "3")
        {
            Note(call, "This command writes v2 keys despite ETCDCTL_API=3. Add --api 3 for v3, or --api 2 to hide this.");
            call.Console.Errors.Flush();
        }

        return IsV3(call);
    }

    /// <summary>Converts a failed v3 request to the error of a command.</summary>
    public static CommandException ErrorOf(NetcdV3Exception problem, string context = "") => new(
        ExitCode.ServerError,
        $"{context}Error:  {problem.Message}{(problem.MayHaveBeenApplied ? "\nThe change may have been applied anyway." : "")}")
    {
        IsTransient = problem.IsTransient || problem.Message is V3Errors.Compacted or V3Errors.LeaseNotFound,
    };

    /// <summary>Notes the v3 keys at a v2 path: the key itself and, if <paramref name="isRecursive"/>, those below it.</summary>
    public static async Task NoteV3KeysAsync(Invocation call, V2Session cluster, string path, bool isRecursive)
    {
        var exact = new V3KeyRange(V3KeyRange.Prefix(path).Key, ByteString.Empty);
        V3KeyRange[] ranges = !isRecursive ? [exact] : path == "/" ? [V3KeyRange.All] : [exact, V3KeyRange.Prefix($"{path}/")];
        try
        {
            var counts = await V3Probe.SendAsync(cluster.V3Options, async (client, stop) =>
            {
                var found = new List<long>();
                foreach (var range in ranges)
                {
                    var request = new RangeRequest { Key = range.Key, RangeEnd = range.End, CountOnly = true, Serializable = true };
                    found.Add((await client.Keys.RangeAsync(request, stop)).Count);
                }

                return found;
            });
            if (counts?.Sum() is > 0 and var count)
            {
                // In v3, a directory means the prefix with a slash. Only "" includes the other keys.
                var advice = isRecursive && (path == "/" || counts![0] > 0) ? "--api 3 \"\", which means all keys" : "--api 3";
                Note(call, $"Only v2 keys are meant. v3 has {Pluralizer.Keys(count)} {(path == "/" ? "too" : $"at {path}")}: "
                    + $"use {advice}.");
            }
        }
        catch (NetcdV3Exception problem)
        {
            Note(call, $"Only v2 keys are meant. v3 may have keys at {path} too, but they cannot be counted: {problem.Message}");
        }
    }

    /// <summary>Notes the v3 keys that a prefix seems to include but does not: <c>/app</c> for <c>/app/</c>, all for <c>/</c>.</summary>
    /// <returns>The number of those keys.</returns>
    /// <exception cref="CommandException">A request failed.</exception>
    public static async Task<long> NoteSkippedV3KeysAsync(Invocation call, NetcdV3Client client, string prefix)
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
        catch (NetcdV3Exception problem)
        {
            throw ErrorOf(problem);
        }

        if (count > 0)
        {
            Note(call, $"Skipping {Pluralizer.Keys(count)} outside the v3 prefix {prefix}: {string.Join(", ", names.Take(NamedKeysMax))}"
                + $"{(count > NamedKeysMax ? " and more" : "")}. For all keys, use --api 3 \"\".");
        }

        return count;
    }

    /// <summary>Notes whether v2 has something at a v3 key or prefix.</summary>
    public static async Task NoteV2KeysAsync(Invocation call, NetcdClientOptions options, string key)
    {
        var path = V2KeyInvocation.Clean(key);
        try
        {
            using var client = new NetcdClient(options);
            if ((await client.Keys.GetAsync(path)).Node is { IsDirectory: false } or { Nodes.Count: > 0 })
            {
                Note(call, $"Only v3 keys are meant. v2 has keys at {path} too: use --api 2.");
            }
        }
        catch (NetcdException denied) when (denied.StatusCode is HttpStatusCode.Unauthorized)
        {
            Note(call, $"Only v3 keys are meant. v2 may have keys at {path} too, but this user may not read them.");
        }
        catch (NetcdException)
        {
            // There is no such key, or no v2 API. The command itself reports a cluster that is down.
        }
    }

    private static void Note(Invocation call, string text) => call.Console.Errors.WriteLine(SingleLine.Escape($"Note: {text}"));
}
