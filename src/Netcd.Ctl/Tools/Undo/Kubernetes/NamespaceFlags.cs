using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Undo.Kubernetes.Objects;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>The flags that name a Kubernetes namespace, and objects in it.</summary>
internal static class NamespaceFlags
{
    /// <summary>Null without the flag. An empty name, as from an unset variable, must not turn into an undo of the whole prefix.</summary>
    public static ObjectKey? NamespaceOf(Invocation call) =>
        call.Flags.List("namespace").Select(static name => name.Trim()).Distinct().ToList() switch
        {
            [] => null,
            [{ Length: > 0 } name] when name.All(static one => char.IsAsciiLetterLower(one) || char.IsAsciiDigit(one) || one == '-') =>
                new ObjectKey(ObjectKey.Namespaces, "", name),
            [_] => throw ArchiveFlags.Error("--namespace takes one name, of lower-case letters, digits and hyphens"),
            _ => throw ArchiveFlags.Error("--namespace is given more than once. Run the command for each namespace"),
        };

    public static List<ObjectKey> OnlyOf(Invocation call, ObjectKey space) =>
    [
        .. call.Flags.List("only").Distinct().Select(text => text == space.KindAndName ? space
            : text.Split('/') is [{ Length: > 0 } kind, { Length: > 0 } name] ? new ObjectKey(ObjectKey.ResourceOf(kind), space.Name, name)
            : throw ArchiveFlags.Error($"--only takes a kind and a name, such as deployments/web, and not \"{SingleLine.Escape(text)}\"")),
    ];
}
