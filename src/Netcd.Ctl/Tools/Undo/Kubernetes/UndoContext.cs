using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>What the checks of one undo share.</summary>
/// <param name="Registry">The cluster.</param>
/// <param name="Source">Where the objects come from.</param>
/// <param name="Steps">Gets what the operator should do.</param>
/// <param name="Decryptor">For checks and diffs. What is written is always the stored value.</param>
/// <param name="AllowsConflicts">Whether a check only warns.</param>
internal sealed record UndoContext(Registry Registry, PastSource Source, UndoSteps Steps, Decryptor Decryptor, bool AllowsConflicts)
{
    public static UndoContext Of(Invocation call, Registry registry, PastSource source, Decryptor decryptor) =>
        new(registry, source, new UndoSteps(call, registry.Keys), decryptor, call.Flags.Switch("allow-conflicts"));
}
