using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>The flags that name Kubernetes' objects, which mean the same in every command.</summary>
internal sealed class ObjectFlags
{
    private const string InNamespace = " in ";

    private readonly List<(string Text, string Kind, string? Name, string? Namespace)> _only;
    private readonly string? _namespace;
    private readonly bool _isForAll;
    private readonly LabelSelector? _selector;

    private ObjectFlags(Invocation call)
    {
        _namespace = call.Flags.List("namespace").Select(static name => name.Trim()).Distinct().ToList() switch
        {
            [] => null,
            [var name] => IsNamespace(name) ? name // An empty name, as from an unset variable, must not turn into all namespaces.
                : throw CommandException.Usage("--namespace takes one name, of lower-case letters, digits and hyphens"),
            _ => throw CommandException.Usage("--namespace is given more than once. Run the command for each namespace"),
        };
        _isForAll = call.Flags.Switch("all-namespaces");
        _selector = call.Flags.Has("selector") ? new(string.Join(',', call.Flags.List("selector"))) : null;
        _only = [.. call.Flags.List("only").SelectMany(static text => text.Count('/') == 1 ? [text] : text.Split(',')).Select(ParseOnly)];
        if (_isForAll && _namespace is not null)
        {
            throw CommandException.Usage("give only one of --namespace and --all-namespaces");
        }

        if (_only is [] && _namespace is null && !_isForAll)
        {
            throw CommandException.Usage("--selector needs --namespace, --all-namespaces or --only");
        }

        foreach (var (text, kind, _, space) in _only)
        {
            if (ResourceNames.FindBuiltIn(kind) is { } resource)
            {
                NamespaceOf(text, resource, space);
            }
        }
    }

    /// <summary>Returns null if the command is about keys, and not about objects.</summary>
    /// <exception cref="CommandException">The flags are invalid.</exception>
    public static ObjectFlags? Parse(Invocation call) => PastFlags.NameObjects(call) ? new(call) : null;

    /// <param name="registry">The API server.</param>
    /// <param name="readDefinitions">Is called once, and only for a kind that is not built in.</param>
    /// <param name="decryptor">For the labels.</param>
    public async Task<ObjectSelection> ResolveAsync(
        RegistryKeys registry, Func<Task<List<StoredObject>>> readDefinitions, Decryptor decryptor)
    {
        var patterns = new List<ObjectPattern>();
        List<StoredObject>? definitions = null;
        foreach (var (text, kind, name, space) in _only)
        {
            var resource = ResourceNames.FindBuiltIn(kind)
                ?? ResourceNames.FindCustom(kind, registry, definitions ??= (await readDefinitions()).ConvertAll(decryptor.TryOpen));
            if (name is null && resource.IsNamespaced is null && !kind.Contains('.', StringComparison.Ordinal))
            {
                throw CommandException.Usage(SingleLine.Escape(
                    $"--only takes a kind, or a kind and a name such as deployments/web, and \"{text}\" is no known kind. Give a custom "
                        + "resource whose definition is gone as in widgets.example.com"));
            }

            patterns.Add(new(resource.Name, NamespaceOf(text, resource, space), name));
        }

        return new(registry, _namespace, [.. patterns.Distinct()], _selector, decryptor);
    }

    private static bool IsNamespace(string name) =>
        name != "" && name.All(static one => char.IsAsciiLetterLower(one) || char.IsAsciiDigit(one) || one == '-');

    /// <summary>Takes a kind, or a name as the commands print it: <c>deployments/web</c> or <c>deployments/web in prod</c>.</summary>
    private static (string Text, string Kind, string? Name, string? Namespace) ParseOnly(string text)
    {
        text = text.Trim();
        var end = text.LastIndexOf(InNamespace, StringComparison.Ordinal);
        var space = end > 0 && IsNamespace(text[(end + InNamespace.Length)..]) ? text[(end + InNamespace.Length)..] : null;
        return (space is null ? text : text[..end]).Split('/') switch
        {
            [{ Length: > 0 } kind] => (text, kind, null, space),
            [{ Length: > 0 } kind, { Length: > 0 } name] => (text, kind, name, space),
            _ => throw CommandException.Usage(
                $"--only takes a kind, or a kind and a name such as deployments/web, and not \"{SingleLine.Escape(text)}\""),
        };
    }

    /// <summary>As in kubectl, a cluster-scoped kind ignores the namespace. Returns null for all namespaces.</summary>
    private string? NamespaceOf(string text, ResourceNames.Resource resource, string? own) =>
        resource.IsNamespaced == false ? ""
        : own is not null && _namespace is not null && own != _namespace
            ? throw CommandException.Usage($"--only {SingleLine.Escape(text)} is not in --namespace {_namespace}")
        : own ?? _namespace ?? (_isForAll ? null
            : resource.IsNamespaced is null ? ""
            : throw CommandException.Usage($"--only needs --namespace or --all-namespaces for {SingleLine.Escape(text)}"));
}
