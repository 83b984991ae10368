using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V2.Keys;

/// <summary>Implements <c>set</c>, <c>mk</c>, <c>update</c> and their directory counterparts.</summary>
internal static class V2KeyWriteCommands
{
    public static Task<int> SetAsync(Invocation call) => WriteAsync(call, new WriteOptions
    {
        TimeToLive = V2KeyInvocation.TimeToLiveOf(call),
        PreviousValue = call.Flags.Text("swap-with-value") is { Length: > 0 } value ? value : null,
        PreviousIndex = V2KeyInvocation.IndexOf(call, "swap-with-index"),
    });

    public static Task<int> UpdateAsync(Invocation call) =>
        WriteAsync(call, new WriteOptions { TimeToLive = V2KeyInvocation.TimeToLiveOf(call), PreviousExists = true });

    public static async Task<int> MakeAsync(Invocation call)
    {
        var timeToLive = V2KeyInvocation.TimeToLiveOf(call);
        if (!call.Flags.Switch("in-order"))
        {
            return await WriteAsync(call, new WriteOptions { TimeToLive = timeToLive, PreviousExists = false });
        }

        var directory = V2KeyInvocation.KeyOf(call);
        var value = await V2KeyInvocation.ValueOfAsync(call);
        EventPrinter.Print(call, await V2KeyInvocation.SendAsync(
            call, (keys, token) => keys.CreateInOrderAsync(directory, value, timeToLive, token)));
        return ExitCode.Success;
    }

    /// <summary>Creates a directory, or changes its TTL.</summary>
    public static async Task<int> WriteDirectoryAsync(Invocation call, bool? mustExist)
    {
        var key = V2KeyInvocation.KeyOf(call);
        var options = new WriteOptions { TimeToLive = V2KeyInvocation.TimeToLiveOf(call), PreviousExists = mustExist };
        var response = await V2KeyInvocation.SendAsync(
            call, (keys, token) => keys.SetDirectoryAsync(key, options, token));
        if (call.Format != "simple")
        {
            EventPrinter.Print(call, response);
        }

        return ExitCode.Success;
    }

    private static async Task<int> WriteAsync(Invocation call, WriteOptions options)
    {
        var key = V2KeyInvocation.KeyOf(call);
        var value = await V2KeyInvocation.ValueOfAsync(call);
        EventPrinter.Print(call, await V2KeyInvocation.SendAsync(
            call, (keys, token) => keys.SetAsync(key, value, options, token)));
        return ExitCode.Success;
    }
}
