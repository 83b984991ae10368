using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Kubernetes.Decoding;

namespace Netcd.Kubernetes.Showing;

/// <summary>A JSON Patch (RFC 6902) for <c>kubectl patch</c>. It tests each old value, so it overwrites no later change.</summary>
/// <remarks>The API server takes a test for null as one for absence. It compares texts as bytes, so they are escaped as in Go.</remarks>
public sealed partial class JsonPatch
{
    private static readonly string[] AssignedMetadata =
        ["uid", "resourceVersion", "creationTimestamp", "deletionTimestamp", "deletionGracePeriodSeconds", "selfLink"];

    private readonly List<string> _operations = [];

    /// <summary>Makes the patch that turns one version of an object into another, except for what the cluster maintains.</summary>
    public JsonPatch(KubernetesObject from, KubernetesObject to)
    {
        ArgumentNullException.ThrowIfNull(from);
        ArgumentNullException.ThrowIfNull(to);
        var (old, now) = (TreeOf(from), TreeOf(to));
        foreach (var map in (string[])["labels", "annotations"]) // Others add entries to these, which must neither go nor fail the patch.
        {
            if (from.Metadata?[map] is JsonObject)
            {
                old["metadata"]?[map] ??= new JsonObject();
                now["metadata"]?[map] ??= new JsonObject();
            }
            else if (now["metadata"]?[map] is JsonObject { Count: 0 })
            {
                now["metadata"]?.AsObject().Remove(map);
            }
        }

        Compare(path: "", old, now);
        Problem = from.Tree.TextOf("apiVersion") != to.Tree.TextOf("apiVersion") ? "it is stored in two different API versions"
            : from.UnknownFields.Count + to.UnknownFields.Count > 0 && _operations.Exists(UnknownField().IsMatch)
                ? "it would need a field whose name this netcdctl does not know"
            : null;
    }

    /// <summary>Why it must not be applied; null if it may.</summary>
    public string? Problem { get; }

    public bool IsEmpty => _operations is [];

    /// <summary>Returns the JSON, with a line for each operation.</summary>
    public IEnumerable<string> ToLines() =>
        IsEmpty ? ["[]"] : ["[", .. _operations[..^1].Select(static one => $"{one},"), _operations[^1], "]"];

    /// <summary>Each <c>kubectl apply</c> rewrites its annotation, so a test of that would fail after a change of any field.</summary>
    private static JsonObject TreeOf(KubernetesObject one)
    {
        var tree = one.ToIntent();
        if (tree["metadata"] is JsonObject metadata)
        {
            Array.ForEach(AssignedMetadata, name => metadata.Remove(name));
            (metadata["annotations"] as JsonObject)?.Remove(KubernetesObject.LastApplied);
        }

        return tree;
    }

    /// <summary>Returns null unless each item has a name of its own, as containers and variables do.</summary>
    private static List<string>? NamesOf(JsonArray items) =>
        items.Select(static item => (item as JsonObject).TextOf("name")).Where(static name => name != "").Distinct().ToList() is var names
        && names.Count == items.Count ? names : null;

    private static string Format(JsonNode? node) => node switch
    {
        JsonObject fields => $"{{{string.Join(',', fields.Select(static field => $"{Format(field.Key)}:{Format(field.Value)}"))}}}",
        JsonArray items => $"[{string.Join(',', items.Select(Format))}]",
        JsonValue value when value.GetValueKind() == JsonValueKind.String => $"\"{Escaped().Replace(value.GetValue<string>(), Escape)}\"",
        _ => node?.ToJsonString() ?? "null",
    };

    private static string Escape(Match character) => "\"\\\b\f\n\r\t".IndexOf(character.Value[0], StringComparison.Ordinal) switch
    {
        < 0 => string.Create(CultureInfo.InvariantCulture, $"\\u{(int)character.Value[0]:x4}"),
        var position => $"\\{"\"\\bfnrt"[position]}",
    };

    [GeneratedRegex("""[\x00-\x1f"\\<>&\u2028\u2029]""")]
    private static partial Regex Escaped();

    [GeneratedRegex("""[/"]field \d+[/"]""")]
    private static partial Regex UnknownField();

    /// <summary>A null is a field that is absent.</summary>
    private void Compare(string path, JsonNode? old, JsonNode? now)
    {
        if (JsonNode.DeepEquals(old, now))
        {
            return;
        }

        if (old is JsonObject oldFields && now is JsonObject fields)
        {
            foreach (var name in oldFields.Concat(fields).Select(static field => field.Key).Distinct().Order(StringComparer.Ordinal))
            {
                var token = name.Replace("~", "~0", StringComparison.Ordinal).Replace("/", "~1", StringComparison.Ordinal);
                Compare($"{path}/{token}", oldFields[name], fields[name]);
            }
        }
        else if (old is JsonArray oldItems && now is JsonArray items && NamesOf(oldItems) is { } oldNames && NamesOf(items) is { } names
            && oldNames.Intersect(names).SequenceEqual(names))
        {
            CompareItems(path, oldItems, items.Zip(names).ToDictionary(static item => item.Second, static item => item.First));
        }
        else
        {
            Add("test", path, old);
            Add(now is null ? "remove" : old is null ? "add" : "replace", path, now);
        }
    }

    /// <summary>An item may have moved, so its name is tested too. The last comes first, since a removal moves the later ones.</summary>
    private void CompareItems(string path, JsonArray old, Dictionary<string, JsonNode?> now)
    {
        foreach (var (position, item) in old.Index().Reverse())
        {
            var name = (item as JsonObject).TextOf("name");
            if (now.TryGetValue(name, out var kept) && !JsonNode.DeepEquals(item, kept))
            {
                Add("test", $"{path}/{position}/name", name);
            }

            Compare($"{path}/{position}", item, kept);
        }
    }

    private void Add(string operation, string path, JsonNode? value) => _operations.Add(Format(operation == "remove"
        ? new JsonObject { ["op"] = operation, ["path"] = path }
        : new JsonObject { ["op"] = operation, ["path"] = path, ["value"] = value?.DeepClone() }));
}
