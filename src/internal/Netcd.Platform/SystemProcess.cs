using System.Diagnostics;
using Netcd.Platform.Linux;
using Netcd.Platform.MacOS;
using Netcd.Platform.Windows;

namespace Netcd.Platform;

/// <summary>The signals, limits, command line and children of this process. Thread-safe.</summary>
public abstract class SystemProcess
{
    public static SystemProcess Current { get; } =
        OperatingSystem.IsWindows() ? new WindowsProcess() : OperatingSystem.IsMacOS() ? new MacOSProcess() : new LinuxProcess();

    /// <summary>Go's name for the system: "linux", "darwin" or "windows".</summary>
    public abstract string SystemName { get; }

    /// <summary>The limit on open files and sockets. On Unix it is the soft limit, which the runtime has already raised.</summary>
    public abstract int OpenFilesMax { get; }

    /// <summary>The editor to use if the user has chosen none.</summary>
    public abstract string DefaultEditor { get; }

    /// <summary>The longest "NAME=value" that a child's environment can hold, in bytes, with its terminator.</summary>
    public abstract int VariableBytesMax { get; }

    /// <summary>Returns the number of open descriptors or handles, or 0 if it is unknown.</summary>
    public abstract long CountOpenFiles();

    /// <summary>Returns the size of the address space.</summary>
    public virtual long MeasureVirtualBytes()
    {
        using var process = Process.GetCurrentProcess();
        return process.VirtualMemorySize64;
    }

    /// <summary>Returns what libraries such as OpenSSL have allocated and not freed, or 0 if it is unknown.</summary>
    public virtual long CountNativeBytes() => 0;

    /// <summary>Calls the handler instead of the signal's default action, until the result is disposed.</summary>
    public abstract IDisposable Handle(ProcessSignal signal, Action handler);

    /// <summary>Ends this process as the signal would. Returns only if that is impossible, as for PID 1 in a container.</summary>
    public abstract void TerminateWith(ProcessSignal signal);

    /// <summary>Asks a child to exit. Returns false if the system has no such request, so that the child must be killed.</summary>
    public abstract bool TryRequestExit(int processId);

    /// <summary>Kills a process, unless it has exited or belongs to another user. Only for one of <see cref="ListProcesses"/>.</summary>
    public virtual void Kill(int processId)
    {
    }

    /// <summary>Lists the running processes, without zombies. Empty if the system has no such list.</summary>
    public virtual IReadOnlyList<ProcessEntry> ListProcesses() => [];

    /// <summary>Returns each "NAME=value" with which a process was started. Empty if the system does not show them.</summary>
    public virtual IReadOnlyList<string> ReadEnvironment(int processId) => [];

    /// <summary>Returns the path of a program, or null. Unlike .NET, searches only PATH and never the working directory.</summary>
    public string? FindProgram(string name) => Path.GetFileName(name) != name
        ? NamesOf(Path.GetFullPath(name)).FirstOrDefault(IsExecutable, Path.GetFullPath(name))
        : (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator).Where(Path.IsPathRooted)
            .SelectMany(folder => NamesOf(Path.Combine(folder, name))).FirstOrDefault(IsExecutable);

    /// <summary>Describes how the system's shell runs a command that may have options, with a file as its last argument.</summary>
    public abstract ProcessStartInfo ShellCommand(string command, string file);

    /// <summary>Returns the command line as the kernel shows it to all users, each word followed by NUL; null if unavailable.</summary>
    public virtual byte[]? ReadCommandLine() => null;

    /// <summary>Overwrites parts of <see cref="ReadCommandLine"/> in process listings, if the system permits it.</summary>
    public virtual void MaskCommandLine(IReadOnlyList<Range> ranges)
    {
    }

    /// <summary>Returns what standard error is connected to, such as "socket:[1234]"; null if unknown.</summary>
    public virtual string? ReadStandardErrorTarget() => null;

    /// <summary>Skips loading the system's CAs where that is slow, for a process that trusts only its own.</summary>
    public virtual void SkipSystemTrustStore()
    {
    }

    /// <summary>Returns the file names under which a program may be stored.</summary>
    private protected virtual IEnumerable<string> NamesOf(string program) => [program];

    private protected abstract bool IsExecutable(string file);
}
