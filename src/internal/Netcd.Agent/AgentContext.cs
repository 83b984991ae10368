using Microsoft.Extensions.Logging;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;
using Netcd.Server.Scheduling;

namespace Netcd.Agent;

/// <summary>What the parts of one agent share.</summary>
/// <param name="Options">The settings.</param>
/// <param name="Archive">The object store, with the key that encrypts new objects.</param>
/// <param name="Folder">The local disk.</param>
/// <param name="Time">The clocks and timers.</param>
/// <param name="Logger">The log.</param>
internal sealed record AgentContext(AgentOptions Options, ArchiveStore Archive, AgentFolder Folder, TimeProvider Time, ILogger Logger)
{
    public const ConfigureAwaitOptions IgnoreFailure =
        ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing;

    public SystemClock Clock { get; } = new(Time, Options.Archive.NewId());

    public Backlog Backlog { get; } = new(Folder, Options.Archive.Url);

    public AgentProgress Progress { get; } = new(Time, Logger);

    public BackupInspector Inspector { get; } = new(Archive, Options.Archive, Time, Logger);

    /// <summary>Whether the object store has refused to delete this agent's question to the holder of the turn.</summary>
    public bool KeepsQuestions { get; set; }

    public IMemberThreads Threads => Options.Archive.Threads;
}

internal static class InlineCancellation
{
    /// <summary>Cancels on this thread. <c>CancelAsync</c> uses the thread pool, which a test in virtual time does not control.</summary>
    public static void CancelHere(this CancellationTokenSource source) => source.Cancel();
}
