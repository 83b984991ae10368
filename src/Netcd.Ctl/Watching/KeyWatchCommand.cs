using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Watching;

/// <summary>The <c>watch</c> command, which prints the next change of a key, or all changes.</summary>
internal static class KeyWatchCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var key = KeyInvocation.KeyOf(call);
        await foreach (var response in WatchEventReader.ReadAsync(call, key, hintsAtV3: true).ConfigureAwait(false))
        {
            if (response.Node.IsDirectory)
            {
                continue;
            }

            if (call.Flags.Switch("recursive") && !call.WantsJson)
            {
                call.Console.Output.WriteLine($"[{ActionName.Of(response.Event.Action)}] {response.Node.Key}");
            }

            EventPrinter.Print(call, response);
            await call.Console.Output.FlushAsync().ConfigureAwait(false);
            if (!call.Flags.Switch("forever"))
            {
                break;
            }
        }

        return ExitCode.Success;
    }
}
