using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace Netcd.TestKit.Processes;

/// <summary>A program under test. Its output is captured, and it never outlives the test host.</summary>
public sealed class ChildProcess : IDisposable
{
    /// <summary>SIGSTOP on Linux, for which .NET has no name.</summary>
    public const PosixSignal Stop = (PosixSignal)19;

    private readonly Process _process;
    private readonly StringBuilder _output = new();
    private readonly StringBuilder _errors = new();

    private ChildProcess(Process process) => _process = process;

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>What the program wrote to standard output so far.</summary>
    public string Output => Read(_output);

    /// <summary>What the program wrote to standard error so far.</summary>
    public string Errors => Read(_errors);

    /// <summary>Starts a program; <paramref name="environment"/> is added to the test host's.</summary>
    public static ChildProcess Start(
        string program,
        IEnumerable<string> arguments,
        IReadOnlyDictionary<string, string> environment)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            KillOnParentExit = true,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment)
        {
            start.Environment[name] = value;
        }

        var child = new ChildProcess(new Process { StartInfo = start });
        child._process.OutputDataReceived += (_, line) => Append(child._output, line.Data);
        child._process.ErrorDataReceived += (_, line) => Append(child._errors, line.Data);
        child._process.Start();
        child._process.StandardInput.Close();
        child._process.BeginOutputReadLine();
        child._process.BeginErrorReadLine();
        return child;
    }

    /// <summary>Runs a program until it exits.</summary>
    public static async Task<ExitResult> RunAsync(
        string program,
        IEnumerable<string> arguments,
        IReadOnlyDictionary<string, string> environment)
    {
        using var child = Start(program, arguments, environment);
        var status = await child.WaitForExitAsync();
        return new ExitResult(status, child.Output, child.Errors);
    }

    /// <summary>Runs a program that must exit with 0, and returns its output.</summary>
    public static string Succeed(string program, params string[] arguments)
    {
        using var child = Start(program, arguments, new Dictionary<string, string>());
        child._process.WaitForExit();
        return child._process.ExitCode == 0
            ? child.Output
            : throw new IOException($"{program} {string.Join(' ', arguments)} failed:\n{child.Output}{child.Errors}");
    }

    /// <summary>After <see cref="Stop"/>, it returns once the program has stopped.</summary>
    public void Signal(PosixSignal signal)
    {
        if (!_process.Signal(signal))
        {
            throw new InvalidOperationException($"{_process.StartInfo.FileName} has exited before {signal}.\n{Output}\n{Errors}");
        }

        if (signal == Stop && !SpinWait.SpinUntil(() => HasExited || HasStopped(), Poll.Deadline))
        {
            throw new TimeoutException($"{_process.StartInfo.FileName} does not stop.\n{Output}\n{Errors}");
        }
    }

    /// <summary>Waits for the last lines of a program that has exited, and has left no child that shares its output.</summary>
    internal void WaitForOutput() => _process.WaitForExit();

    /// <summary>Returns the exit status as a shell shows it: 128 + the signal number if a signal ended the program.</summary>
    /// <exception cref="TimeoutException">The program runs longer than ten times <see cref="Poll.Deadline"/>.</exception>
    public async Task<int> WaitForExitAsync()
    {
        using var deadline = new CancellationTokenSource(10 * Poll.Deadline); // Some scripts need 20 s of CPU, and get a tenth of one.
        try
        {
            await _process.WaitForExitAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"{_process.StartInfo.FileName} does not end.\n{Output}\n{Errors}");
        }

        return _process.ExitCode;
    }

    /// <exception cref="IOException">The program has crashed.</exception>
    public void Dispose()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: MayHaveChildren());
            _process.WaitForExit();
        }

        var program = _process.StartInfo.FileName;
        _process.Dispose();
        CrashLog.Check(program, Errors + Output);
    }

    /// <summary>SIGSTOP takes effect only when a thread takes it. Until then, the other threads go on responding.</summary>
    private bool HasStopped()
    {
        try
        {
            var states = Directory.GetDirectories($"/proc/{Id}/task")
                .Select(static thread => File.ReadAllText($"{thread}/stat"))
                .Select(static status => status[status.LastIndexOf(')') + 2]).ToList();
            // Once one has stopped, a thread that waits for a disk (D) stops as soon as that wait ends.
            return states.Exists(static state => state is 'T' or 't') && !states.Exists(static state => state is 'R' or 'S');
        }
        catch (IOException)
        {
            return false; // A thread has just ended.
        }
    }

    /// <summary>Spares most kills the search for a process tree, in which .NET reads every thread on the machine.</summary>
    private bool MayHaveChildren()
    {
        try
        {
            return Directory.EnumerateDirectories($"/proc/{Id}/task").Any(thread => File.ReadAllText($"{thread}/children").Length > 0);
        }
        catch (IOException)
        {
            return true; // A thread has just ended, or the kernel lists no children.
        }
    }

    private static void Append(StringBuilder text, string? line)
    {
        lock (text)
        {
            text.Append(line).Append(line is null ? string.Empty : "\n");
        }
    }

    private static string Read(StringBuilder text)
    {
        lock (text)
        {
            return text.ToString();
        }
    }

    /// <summary>The exit status and output of a program.</summary>
    public sealed record ExitResult(int Status, string Output, string Errors);
}
