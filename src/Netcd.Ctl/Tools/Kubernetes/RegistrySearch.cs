using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Kubernetes;

/// <summary>Finds the <c>--etcd-prefix</c> of the API server, by the key that each has. It reads no value.</summary>
/// <remarks>
/// A listing jumps from an API server's first resources to that key, and from there past its prefix. So it takes a few pages for each
/// server, and misses one whose prefix lies within that of another.
/// </remarks>
internal sealed class RegistrySearch
{
    private static readonly string[] FirstResources = [$"/{ObjectKey.Definitions}/", $"/{ObjectKey.ApiServices}/"];
    private static readonly byte[] MarkerEnd = ArgumentBytes.Encode($"/{RegistryKeys.Marker}");

    private readonly HashSet<string> _prefixes = [];

    /// <summary>Returns the only API server of the first source that has any. Without one, the prefix is Kubernetes' default.</summary>
    /// <exception cref="CommandException">There are several.</exception>
    public static async Task<RegistryKeys> FindAsync(IAsyncEnumerable<PastSource> sources)
    {
        await foreach (var source in sources)
        {
            if (await new RegistrySearch().ListAsync(source) is [var first, .. var others])
            {
                return others is [] ? new(first) : throw CommandException.Usage(SingleLine.Escape(
                    $"there are several API servers. Give the prefix of one as the argument: {string.Join(" or ", [first, .. others])}"));
            }
        }

        return new(RegistryKeys.DefaultPrefix);
    }

    private async Task<List<string>> ListAsync(PastSource source)
    {
        try
        {
            var markers = await source.ReadAsync(new KeySelection(V3KeyRange.Prefix("/"), IsMarker) { Seek = Seek }.WithoutValues());
            return [.. markers.Select(static pair => PrefixOf(pair.Key.Span))];
        }
        catch (NetcdV3Exception denied) when (denied.Message == V3Errors.PermissionDenied)
        {
            throw CommandException.Usage(
                "the user may not search all keys for the API server. Give its prefix as the argument, such as /registry/");
        }
    }

    private static string PrefixOf(ReadOnlySpan<byte> marker) => ArgumentBytes.Decode(marker[..^RegistryKeys.Marker.Length]);

    /// <summary>It also notes the prefix, for <see cref="Seek"/>.</summary>
    private bool IsMarker(ReadOnlySpan<byte> key)
    {
        var isMarker = key.EndsWith(MarkerEnd);
        if (isMarker)
        {
            _prefixes.Add(PrefixOf(key));
        }

        return isMarker;
    }

    private ByteString Seek(ByteString key)
    {
        var path = ArgumentBytes.Decode(key.Span);
        if (_prefixes.FirstOrDefault(prefix => path.StartsWith(prefix, StringComparison.Ordinal)) is { } passed)
        {
            return V3KeyRange.Prefix(ArgumentBytes.Encode(passed)).End;
        }

        var end = FirstResources.Max(resource => path.IndexOf(resource, StringComparison.Ordinal));
        return ByteString.CopyFrom(end < 0 ? [.. key.Span, 0] : [.. ArgumentBytes.Encode(path[..end]), .. MarkerEnd]);
    }
}
