using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>The objects that the <see cref="ObjectFlags"/> choose. Keys decide first, and then labels.</summary>
/// <param name="Registry">The API server.</param>
/// <param name="Namespace">That of <c>--namespace</c>. Without it and <paramref name="Only"/>, all objects are meant.</param>
/// <param name="Only">Empty without <c>--only</c>.</param>
/// <param name="Selector">Null without <c>--selector</c>.</param>
/// <param name="Decryptor">For the labels.</param>
internal sealed record ObjectSelection(
    RegistryKeys Registry, string? Namespace, IReadOnlyList<ObjectPattern> Only, LabelSelector? Selector, Decryptor Decryptor)
{
    /// <summary>The objects, if each is named exactly; otherwise null.</summary>
    public IReadOnlyList<ObjectKey>? Named { get; } =
        Only is not [] && Only.All(static one => one.Key is not null) ? [.. Only.Select(static one => one.Start)] : null;

    /// <summary>Whether the user has given the object's name, and not only its kind or its namespace.</summary>
    public bool Names(ObjectKey key) => Only.Any(one => one.Name is not null && one.Matches(key));

    public bool Includes(ObjectKey key) => Only is not [] ? Only.Any(one => one.Matches(key))
        : Namespace is null ? !key.IsInternal
        : key.Namespace == Namespace || key == ObjectKey.OfNamespace(Namespace);

    /// <summary>Whether the labels of an object match the selector. It may be encrypted, and is null if it does not exist.</summary>
    /// <exception cref="CommandException">Its labels are unknown, so that either answer could be wrong.</exception>
    public bool MatchesLabels(KeyValue? pair)
    {
        if (pair is null || Selector is null)
        {
            return pair is not null;
        }

        return new EncodedValue(Decryptor.Open(pair).Value.Memory).Decode(out var problem) is { } decoded
            ? Selector.Matches(decoded.Labels)
            : problem is null ? false
            : throw CommandException.Usage(SingleLine.Escape(
                $"--selector cannot be applied to {Registry.Decode(pair).Key.FullName}, which is {problem}. Give --only other kinds"));
    }

    /// <summary>Returns the narrowest range that has the objects.</summary>
    /// <param name="withEphemeral">Whether a namespace includes its events and Leases.</param>
    public KeySelection ToKeys(bool withEphemeral)
    {
        if (Named is not null)
        {
            return KeySelection.Of(Named.Select(Registry.Encode));
        }

        if (Only is [])
        {
            return Namespace is null
                ? Registry.Select(key => Includes(key) && (withEphemeral || !key.IsEphemeral))
                : Registry.SelectNamespace(ObjectKey.OfNamespace(Namespace), withEphemeral);
        }

        var ranges = Only.Select(one => V3KeyRange.Prefix(Registry.Encode(one.Start))).OrderBy(static one => one.Key, KeySelection.KeyOrder)
            .ToList();
        var hull = new V3KeyRange(ranges[0].Key, ranges.Select(static one => one.End).Order(KeySelection.KeyOrder).Last());
        return Registry.Select(Includes) with { Range = hull, Seek = Seek };

        ByteString Seek(ByteString key) => ranges.Exists(one => key.Span.StartsWith(one.Key.Span))
            ? ByteString.CopyFrom([.. key.Span, 0])
            : ranges.Select(static one => one.Key).FirstOrDefault(start => KeySelection.KeyOrder.Compare(start, key) > 0, hull.End);
    }

    /// <summary>Names what was asked for in vain. Returns null if all has been found.</summary>
    public string? FindAbsent(IReadOnlyCollection<ObjectKey> found) =>
        Only.Where(one => one.Name is not null && !found.Any(one.Matches)).ToList() is [_, ..] absent
            ? SingleLine.Escape(string.Join(" and no ", absent))
        : found.Count > 0 ? null
        : Selector is not null ? "object with such labels"
        : Only is not [] ? SingleLine.Escape($"object of {string.Join(" or ", Only)}")
        : Namespace is null ? $"object below {SingleLine.Escape(Registry.Prefix)}"
        : $"namespace {Namespace}";
}
