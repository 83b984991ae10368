using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Keys;

/// <summary>Implements <c>set</c>, <c>mk</c>, <c>update</c> and their directory counterparts.</summary>
internal static class KeyWriteCommands
{
    public static Task<int> SetAsync(Invocation call) => WriteAsync(call, new WriteOptions
    {
        TimeToLive = KeyInvocation.TimeToLiveOf(call),
        PreviousValue = call.Flags.Text("swap-with-value") is { Length: > 0 } value ? value : null,
        PreviousIndex = KeyInvocation.IndexOf(call, "swap-with-index"),
    });

    public static Task<int> UpdateAsync(Invocation call) =>
        WriteAsync(call, new WriteOptions { TimeToLive = KeyInvocation.TimeToLiveOf(call), PreviousExists = true });

    public static async Task<int> MakeAsync(Invocation call)
    {
        var timeToLive = KeyInvocation.TimeToLiveOf(call);
        if (!call.Flags.Switch("in-order"))
        {
            return await WriteAsync(call, new WriteOptions { TimeToLive = timeToLive, PreviousExists = false }).ConfigureAwait(false);
        }

        var directory = KeyInvocation.KeyOf(call);
        var value = await KeyInvocation.ValueOfAsync(call).ConfigureAwait(false);
        EventPrinter.Print(call, await KeyInvocation.SendAsync(
            call, (keys, token) => keys.CreateInOrderAsync(directory, value, timeToLive, token)).ConfigureAwait(false));
        return ExitCode.Success;
    }

    /// <summary>Creates a directory, or changes its TTL.</summary>
    public static async Task<int> WriteDirectoryAsync(Invocation call, bool? mustExist)
    {
        var key = KeyInvocation.KeyOf(call);
        var options = new WriteOptions { TimeToLive = KeyInvocation.TimeToLiveOf(call), PreviousExists = mustExist };
        var response = await KeyInvocation.SendAsync(
            call, (keys, token) => keys.SetDirectoryAsync(key, options, token)).ConfigureAwait(false);
        if (call.Format != "simple")
        {
            EventPrinter.Print(call, response);
        }

        return ExitCode.Success;
    }

    private static async Task<int> WriteAsync(Invocation call, WriteOptions options)
    {
        var key = KeyInvocation.KeyOf(call);
        var value = await KeyInvocation.ValueOfAsync(call).ConfigureAwait(false);
        EventPrinter.Print(call, await KeyInvocation.SendAsync(
            call, (keys, token) => keys.SetAsync(key, value, options, token)).ConfigureAwait(false));
        return ExitCode.Success;
    }
}
