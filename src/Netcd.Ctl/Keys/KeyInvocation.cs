using System.Text;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.GoText;

namespace Netcd.Ctl.Keys;

/// <summary>What all commands about keys have in common.</summary>
internal static class KeyInvocation
{
    private static readonly long LongestTimeToLive = (long)TimeSpan.MaxValue.TotalSeconds;

    /// <summary>The first argument, as a clean path.</summary>
    public static string KeyOf(Invocation call) => Clean(call.Argument(place: 0, "key required"));

    /// <summary>As etcd's clients send it: without empty parts, and dots taken for what they mean.</summary>
    public static string Clean(string key) => Encoding.UTF8.GetString(GoPath.Clean(Encoding.UTF8.GetBytes($"/{key}")));

    /// <summary>The second argument, or else what comes from standard input, byte by byte.</summary>
    public static async Task<ReadOnlyMemory<byte>> ValueOfAsync(Invocation call)
    {
        if (call.Arguments.Count > 1)
        {
            return ArgumentBytes.Encode(call.Arguments[1]);
        }

        using var value = new MemoryStream();
        await call.Console.Input.CopyToAsync(value).ConfigureAwait(false);
        call.Console.IsInputRead = true;
        return value.Length > 0
            ? value.ToArray()
            : throw new CommandException(ExitCode.BadArguments, "Error:  value required");
    }

    /// <summary>No time to live for 0 and less, as in etcdctl.</summary>
    public static TimeSpan? TimeToLiveOf(Invocation call) =>
        call.Flags.Number("ttl") is > 0 and var seconds ? TimeSpan.FromSeconds(Math.Min(seconds, LongestTimeToLive)) : null;

    /// <summary>A member that wants an index has no negative one; Go turns it into a huge number, which no key has.</summary>
    public static ulong IndexOf(Invocation call, string flag) => unchecked((ulong)call.Flags.Number(flag));

    /// <summary>Makes one request and gives its answer.</summary>
    /// <exception cref="CommandException">The request failed.</exception>
    public static async Task<KeyAnswer> AskAsync(Invocation call, Func<KeysClient, CancellationToken, Task<KeyAnswer>> ask)
    {
        using var cluster = await Cluster.OpenAsync(call).ConfigureAwait(false);
        try
        {
            return await ask(cluster.Client.Keys, cluster.Patience).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            throw new CommandException(ExitCode.ServerError, Failure.Describe(call, problem));
        }
    }
}
