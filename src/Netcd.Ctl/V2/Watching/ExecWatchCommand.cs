using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Platform;

namespace Netcd.Ctl.V2.Watching;

/// <summary>The <c>exec-watch</c> command, which runs a program for each change of a key.</summary>
/// <remarks>As in etcdctl, the programs run concurrently unless <c>--queue</c> or <c>--restart</c> is given.</remarks>
internal static class ExecWatchCommand
{
    private const string ValueVariable = "ETCD_WATCH_VALUE";

    // The system's limit, minus the name, the equals sign and the terminating NUL.
    private static readonly int ValueLengthMax = SystemProcess.Current.VariableBytesMax - ValueVariable.Length - 2;

    public static async Task<int> RunAsync(Invocation call)
    {
        if (call.Arguments.Count < 2)
        {
            throw CommandException.Error(ExitCode.BadArguments, "key and command to exec required");
        }

        var key = V2KeyInvocation.KeyOf(call);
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
            await foreach (var response in WatchEventReader.ReadAsync(call, key, terminated.Token))
            {
                if (response.Node.IsDirectory)
                {
                    call.Console.Note($"Ignored dir {response.Node.Key} change");
                    continue;
                }

                if (last is not null && isRestarted)
                {
                    await ProcessTerminator.TerminateAsync(last);
                }

                last?.Dispose();
                last = Start(call, program, response.Event);
                if (call.Flags.Switch("queue"))
                {
                    await last.WaitForExitAsync();
                }
            }
        }
        finally
        {
            // Nothing else would stop the process that --restart keeps running.
            await (last is not null && isRestarted ? ProcessTerminator.TerminateAsync(last) : Task.CompletedTask);
            last?.Dispose();
        }

        return ExitCode.Success;
    }

    private static Process Start(Invocation call, string[] program, KeyEvent keyEvent)
    {
        // If the file of a relative path is not executable, .NET would search PATH for that path.
        var file = Path.GetFileName(program[0]) == program[0] ? program[0] : Path.GetFullPath(program[0]);
        var start = new ProcessStartInfo(file, program[1..]) { UseShellExecute = false };
        var key = keyEvent.Node.Key.Replace("\0", "%00", StringComparison.Ordinal);
        start.Environment["ETCD_WATCH_ACTION"] = ActionName.Of(keyEvent.Action);
        start.Environment["ETCD_WATCH_MODIFIED_INDEX"] = keyEvent.Node.ModifiedIndex.ToString(CultureInfo.InvariantCulture);
        start.Environment["ETCD_WATCH_KEY"] = key;
        var value = keyEvent.Node.Value ?? "";
        var obstacle = Encoding.UTF8.GetByteCount(value) > ValueLengthMax ? "is too long for a variable"
            : value.Contains('\0', StringComparison.Ordinal) ? "has a NUL, which no variable can hold"
            : null;
        if (obstacle is null)
        {
            start.Environment[ValueVariable] = value;
        }
        else
        {
            start.Environment.Remove(ValueVariable);
            call.Console.Note(
                $"The value of {key} {obstacle}: {program[0]} starts without {ValueVariable}, and may get the key itself.");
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
