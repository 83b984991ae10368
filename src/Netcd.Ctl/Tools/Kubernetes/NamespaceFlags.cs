using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Kubernetes;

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
            [_] => throw CommandException.Usage("--namespace takes one name, of lower-case letters, digits and hyphens"),
            _ => throw CommandException.Usage("--namespace is given more than once. Run the command for each namespace"),
        };

    /// <summary>Returns the objects that <c>--only</c> names; none without the flag.</summary>
    public static async Task<List<ObjectKey>> ResolveOnlyAsync(
        Invocation call, RegistryKeys keys, ObjectKey space, Func<Task<List<StoredObject>>> definitions)
    {
        var objects = new List<ObjectKey>();
        foreach (var text in call.Flags.List("only"))
        {
            if (text.Split('/') is not [{ Length: > 0 } kind, { Length: > 0 } name])
            {
                throw CommandException.Usage(
                    $"--only takes a kind and a name, such as deployments/web, and not \"{SingleLine.Escape(text)}\"");
            }

            var resource = await ResourceNames.ResolveAsync(kind, keys, definitions);
            objects.Add(resource == space.Resource && name == space.Name ? space : new ObjectKey(resource, space.Name, name));
        }

        return [.. objects.Distinct()];
    }
}
