using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Keys;

/// <summary>Implements <c>rm</c> and <c>rmdir</c>.</summary>
internal static class KeyRemoveCommands
{
    public static Task<int> RemoveAsync(Invocation call) => DeleteAsync(call, new DeleteOptions
    {
        Directory = call.Flags.Switch("dir"),
        Recursive = call.Flags.Switch("recursive"),
        PreviousValue = call.Flags.Text("with-value") is { Length: > 0 } value ? value : null,
        PreviousIndex = KeyInvocation.IndexOf(call, "with-index"),
    });

    public static Task<int> RemoveDirectoryAsync(Invocation call) => DeleteAsync(call, new DeleteOptions { Directory = true });

    private static async Task<int> DeleteAsync(Invocation call, DeleteOptions options)
    {
        var key = KeyInvocation.KeyOf(call);
        var response = await KeyInvocation.SendAsync(
            call, (keys, token) => keys.DeleteAsync(key, options, token)).ConfigureAwait(false);
        if (!response.Node.IsDirectory || call.Format != "simple")
        {
            EventPrinter.Print(call, response);
        }

        return ExitCode.Success;
    }
}
