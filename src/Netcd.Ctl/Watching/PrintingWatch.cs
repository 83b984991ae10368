using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Watching;

/// <summary><c>watch</c>: shows the next change of a key, or all.</summary>
internal static class PrintingWatch
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var key = KeyInvocation.KeyOf(call);
        await foreach (var answer in EventSource.OfAsync(call, key).ConfigureAwait(false))
        {
            if (answer.Node.IsDirectory)
            {
                continue;
            }

            if (call.Flags.Switch("recursive") && !call.WantsJson)
            {
                call.Console.Output.WriteLine($"[{ActionName.Of(answer.Event.Action)}] {answer.Node.Key}");
            }

            EventPrinter.Print(call, answer);
            await call.Console.Output.FlushAsync().ConfigureAwait(false);
            if (!call.Flags.Switch("forever"))
            {
                break;
            }
        }

        return ExitCode.Done;
    }
}
