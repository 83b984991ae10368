using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V2.Keys;

/// <summary>Implements <c>rm</c> and <c>rmdir</c>.</summary>
internal static class V2KeyRemoveCommands
{
    public static Task<int> RemoveAsync(Invocation call) => DeleteAsync(call, new DeleteOptions
    {
        Directory = call.Flags.Switch("dir"),
        Recursive = call.Flags.Switch("recursive"),
        PreviousValue = call.Flags.Text("with-value") is { Length: > 0 } value ? value : null,
        PreviousIndex = V2KeyInvocation.IndexOf(call, "with-index"),
    });

    public static Task<int> RemoveDirectoryAsync(Invocation call) => DeleteAsync(call, new DeleteOptions { Directory = true });

    private static async Task<int> DeleteAsync(Invocation call, DeleteOptions options)
    {
        var key = V2KeyInvocation.KeyOf(call);
        var response = await V2KeyInvocation.SendAsync(
            call, (keys, token) => keys.DeleteAsync(key, options, token));
        if (!response.Node.IsDirectory || call.Format != "simple")
        {
            EventPrinter.Print(call, response);
        }

        return ExitCode.Success;
    }
}
