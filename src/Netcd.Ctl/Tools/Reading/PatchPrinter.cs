using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>Prints the result of <c>diff --patch</c>: the difference of one object, for <c>kubectl patch --type json</c>.</summary>
internal sealed class PatchPrinter(Invocation call, PastKeys keys)
{
    public const string NeedsOneObject = "--patch needs exactly one Kubernetes object. Name it with --only, such as deploy/web";

    private const string Reverse = "reverse";

    public static CommandFlag Flag { get; } = new(
        FlagKind.Text, "patch", "print one object's difference as a JSON Patch: reverse to revert it, or forward to repeat it")
    {
        Choices = [Reverse, "forward"],
    };

    /// <summary>Returns whether the flag is given.</summary>
    /// <exception cref="CommandException">It does not fit the other flags.</exception>
    public static bool IsAskedFor(Invocation call) => call.Flags.Has(Flag.Name) && (
        !Flag.Choices.Contains(call.Flags.Text(Flag.Name)) ? throw CommandException.Usage("--patch takes reverse or forward")
        : call.Flags.Switch("name-only") ? throw CommandException.Usage("--patch cannot be combined with --name-only")
        : call.Flags.Has("only") || call.Flags.Switch("exact") ? true
        : throw CommandException.Usage(NeedsOneObject));

    /// <summary>Returns the exit code.</summary>
    public int Print(List<KeyDifference> differences)
    {
        if (keys.Objects is { Named: not [_] })
        {
            throw CommandException.Usage(NeedsOneObject);
        }

        var patch = differences is [var change] ? PatchOf(change) : null;
        foreach (var line in patch?.ToLines() ?? ["[]"])
        {
            call.Console.Output.WriteLine(call.Console.IsOutputTerminal ? SingleLine.Escape(line) : line);
        }

        call.Console.Output.Flush();
        if (patch is not { IsEmpty: false })
        {
            call.Console.Note("Note: the patch is empty, since nothing differs that kubectl can change.");
        }

        return patch is { IsEmpty: false } && call.Flags.Switch("exit-code") ? ExitCode.Differs : ExitCode.Success;
    }

    private JsonPatch PatchOf(KeyDifference change)
    {
        var name = PastKeys.NameOf(change.Key, keys.Registry?.Decode(change.Key.Span));
        var (before, after) = (Decode(change.Before), Decode(change.After));
        var patch = call.Flags.Text(Flag.Name) == Reverse ? new JsonPatch(after, before) : new JsonPatch(before, after);
        return patch.Problem is null ? patch : throw Refusal($"{patch.Problem}. Use \"netcdctl undo\" or kubectl edit");

        KubernetesObject Decode(KeyValue? stored)
        {
            var pair = keys.Decryptor.Open(stored) ?? throw Refusal("it exists at only one point in time, and a patch changes fields");
            return !call.Flags.Switch(PastFlags.ShowSecrets.Name) && SecretMask.IsNeeded(pair.Key.ToStringUtf8(), pair.Value.Memory)
                ? throw Refusal("it would show the values of a Secret. Add --show-secrets")
                : new EncodedValue(pair.Value.Memory).Decode(out var problem)
                    ?? throw Refusal($"it is {SingleLine.Escape(problem ?? "no Kubernetes object")}");
        }

        CommandException Refusal(string reason) => CommandException.Usage($"there is no patch for {name}: {reason}");
    }
}
