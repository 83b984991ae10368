using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Keys;

namespace Netcd.Ctl.Watching;

/// <summary><c>exec-watch</c>: runs a program for each change of a key.</summary>
/// <remarks>As in etcdctl, programs run beside each other, unless <c>--queue</c> or <c>--restart</c> is given.</remarks>
internal static class ExecWatch
{
    private const string ValueVariable = "ETCD_WATCH_VALUE";

    // MAX_ARG_STRLEN of Linux, without the name, the equals sign and the end.
    private static readonly int ValueLengthMax = 131072 - ValueVariable.Length - 2;

    public static async Task<int> RunAsync(Invocation call)
    {
        if (call.Arguments.Count < 2)
        {
            throw new CommandException(ExitCode.BadArguments, "Error:  key and command to exec required");
        }

        var key = KeyInvocation.KeyOf(call);
        var program = call.Arguments.Skip(1).SkipWhile(word => word == "--").ToArray();
        var isRestarted = call.Flags.Switch("restart");
        using var terminated = new CancellationTokenSource();
        using var terminate = isRestarted ? PosixSignalRegistration.Create(PosixSignal.SIGTERM, signal =>
        {
            signal.Cancel = true;
            terminated.Cancel();
        }) : null;
        var last = default(Process);
        try
        {
            await foreach (var answer in EventSource.OfAsync(call, key, terminated.Token).ConfigureAwait(false))
            {
                if (answer.Node.IsDirectory)
                {
                    call.Console.Errors.WriteLine($"Ignored dir {answer.Node.Key} change");
                    await call.Console.Errors.FlushAsync().ConfigureAwait(false);
                    continue;
                }

                if (last is not null && isRestarted)
                {
                    await Ending.EndAsync(last).ConfigureAwait(false);
                }

                last?.Dispose();
                last = Start(call, program, answer.Event);
                if (call.Flags.Switch("queue"))
                {
                    await last.WaitForExitAsync().ConfigureAwait(false);
                }
            }
        }
        finally
        {
            // The one that --restart keeps running has nobody else to end it.
            await (last is not null && isRestarted ? Ending.EndAsync(last) : Task.CompletedTask).ConfigureAwait(false);
            last?.Dispose();
        }

        return ExitCode.Done;
    }

    private static Process Start(Invocation call, string[] program, KeyEvent happened)
    {
        var start = new ProcessStartInfo(program[0], program[1..]) { UseShellExecute = false };
        start.Environment["ETCD_WATCH_ACTION"] = ActionName.Of(happened.Action);
        start.Environment["ETCD_WATCH_MODIFIED_INDEX"] = happened.Node.ModifiedIndex.ToString(CultureInfo.InvariantCulture);
        start.Environment["ETCD_WATCH_KEY"] = happened.Node.Key;
        var value = happened.Node.Value ?? "";
        if (Encoding.UTF8.GetByteCount(value) <= ValueLengthMax)
        {
            start.Environment[ValueVariable] = value;
        }
        else
        {
            start.Environment.Remove(ValueVariable);
            call.Console.Errors.WriteLine(
                $"The value of {happened.Node.Key} is too long for a variable: {program[0]} starts without {ValueVariable}, and may get the key itself.");
            call.Console.Errors.Flush();
        }

        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception problem)
        {
            throw new CommandException(ExitCode.BadArguments, $"{program[0]} can't be started: {problem.Message}");
        }
    }
}
