namespace Netcd.Platform;

/// <summary>The signals that a server handles, with the numbers that they have on every Unix.</summary>
public enum ProcessSignal
{
    /// <summary>SIGHUP. Windows has no equivalent.</summary>
    HangUp = 1,

    /// <summary>SIGINT, or Ctrl-C.</summary>
    Interrupt = 2,

    /// <summary>SIGTERM. On Windows: Ctrl-Break, a closed console, or the stop of the service, also for a shutdown.</summary>
    Terminate = 15,
}
