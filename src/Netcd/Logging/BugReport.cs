using Microsoft.Extensions.Logging;

namespace Netcd.Logging;

/// <summary>Logs an unexpected exception as one line that says what happened and what to do.</summary>
internal static class BugReport
{
    private const int FailureExitCode = 1;

    private static UnhandledExceptionEventHandler? _handler;

    /// <summary>Installs a process-wide handler that logs the exception and exits with code 1 instead of the runtime's abort.</summary>
    public static void WriteOnUnhandledException(ILogger logger, LogOutputs log)
    {
        AppDomain.CurrentDomain.UnhandledException -= _handler; // A server that restarts for a repair has a new log.
        AppDomain.CurrentDomain.UnhandledException += _handler = (_, thrown) =>
        {
            Write(logger, thrown.ExceptionObject);
            log.Flush();
            Environment.Exit(FailureExitCode);
        };
    }

    public static void Write(ILogger logger, object thrown)
    {
        if (thrown is OutOfMemoryException)
        {
            HostLog.NoMemory(logger);
            return;
        }

        var (problem, type) = ((thrown as Exception)?.Message ?? "", thrown.GetType().Name);
        HostLog.Bug(logger, problem, type);
        foreach (var line in (thrown.ToString() ?? "").ReplaceLineEndings("\n").Split('\n'))
        {
            HostLog.StackTrace(logger, line);
        }
    }
}
