using System.Text;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.GoText;

namespace Netcd.Ctl.Connections;

/// <summary>Shared code of the key commands.</summary>
internal static class V2KeyInvocation
{
    private static readonly long TtlSecondsMax = (long)TimeSpan.MaxValue.TotalSeconds;

    /// <summary>Returns the first argument as a normalized key path.</summary>
    public static string KeyOf(Invocation call) => Clean(call.Argument(index: 0, "key required"));

    /// <summary>Normalizes a key as etcd's clients do: removes empty segments and resolves dot segments.</summary>
    public static string Clean(string key) => Encoding.UTF8.GetString(GoPath.Clean(Encoding.UTF8.GetBytes($"/{key}")));

    /// <summary>Returns the value as raw bytes: the second argument, or else standard input.</summary>
    public static async Task<ReadOnlyMemory<byte>> ValueOfAsync(Invocation call)
    {
        if (call.Arguments.Count > 1)
        {
            return ArgumentBytes.Encode(call.Arguments[1]);
        }

        using var value = new MemoryStream();
        await call.Console.Input.CopyToAsync(value);
        call.Console.IsInputConsumed = true;
        return value.Length > 0
            ? value.ToArray()
            : throw CommandException.Error(ExitCode.BadArguments, "value required");
    }

    /// <summary>Returns the TTL. As in etcdctl, 0 or less means none.</summary>
    public static TimeSpan? TimeToLiveOf(Invocation call) =>
        call.Flags.Number("ttl") is > 0 and var seconds ? TimeSpan.FromSeconds(Math.Min(seconds, TtlSecondsMax)) : null;

    /// <summary>Returns an index flag. As in Go, a negative number wraps to a huge index, which no key has.</summary>
    public static ulong IndexOf(Invocation call, string flag) => unchecked((ulong)call.Flags.Number(flag));

    /// <summary>Sends one request and returns its response.</summary>
    /// <exception cref="CommandException">The request failed.</exception>
    public static async Task<KeyAnswer> SendAsync(Invocation call, Func<KeysClient, CancellationToken, Task<KeyAnswer>> send)
    {
        using var cluster = await V2Session.OpenAsync(call);
        try
        {
            return await cluster.SendAsync(send);
        }
        catch (CommandException error) when (error.InnerException is NetcdException { ErrorCode: NetcdErrorCode.KeyNotFound })
        {
            await call.OnNothingFound();
            throw;
        }
    }
}
