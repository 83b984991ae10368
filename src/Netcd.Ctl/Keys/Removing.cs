using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Keys;

/// <summary><c>rm</c> and <c>rmdir</c>.</summary>
internal static class Removing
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
        var answer = await KeyInvocation.AskAsync(
            call, (keys, patience) => keys.DeleteAsync(key, options, patience)).ConfigureAwait(false);
        if (!answer.Node.IsDirectory || call.Format != "simple")
        {
            EventPrinter.Print(call, answer);
        }

        return ExitCode.Done;
    }
}
