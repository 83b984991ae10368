using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V2.Watching;

/// <summary>The <c>watch</c> command, which prints the next change of a key, or all changes.</summary>
internal static class V2KeyWatchCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var key = V2KeyInvocation.KeyOf(call);
        await foreach (var response in WatchEventReader.ReadAsync(call, key))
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
            await call.Console.Output.FlushAsync();
            if (!call.Flags.Switch("forever"))
            {
                break;
            }
        }

        return ExitCode.Success;
    }
}
