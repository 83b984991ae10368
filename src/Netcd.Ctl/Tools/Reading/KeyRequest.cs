using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The keys or objects that a command asks for. Create it before the source is opened, so that a mistake fails at once.</summary>
/// <param name="call">The invocation.</param>
/// <param name="range">The keys. For objects, it starts at the API server's prefix, or is empty if that is unknown.</param>
internal sealed class KeyRequest(Invocation call, V3KeyRange range)
{
    private readonly ObjectFlags? _objects = ObjectFlags.Parse(call);
    private readonly Decryptor _decryptor = new(call);

    /// <summary>A key that the user should be able to read.</summary>
    public byte[] Readable => FindsPrefix ? ArgumentBytes.Encode(RegistryKeys.DefaultPrefix) : range.Key.ToByteArray();

    private bool FindsPrefix => _objects is not null && range.Key.Span is [] or [0];

    /// <summary>Returns the first argument, which a command on objects may omit.</summary>
    public static string ArgumentOf(Invocation call) =>
        PastFlags.NameObjects(call) && call.Arguments is [] ? "" : call.Argument(index: 0, "a key or a prefix is required");

    /// <summary>For a command that shows one point in time, in which a namespace does not include its events and Leases.</summary>
    public Task<PastKeys> ResolveAsync(PastSource source) => ResolveAsync(new[] { source }.ToAsyncEnumerable(), withEphemeral: false);

    /// <param name="sources">Are asked, only if needed, for the prefix and for the resource definitions.</param>
    /// <param name="withEphemeral">Whether a namespace includes its events and Leases.</param>
    public async Task<PastKeys> ResolveAsync(IAsyncEnumerable<PastSource> sources, bool withEphemeral)
    {
        if (_objects is null)
        {
            return new(KeySelection.Of(range), Objects: null, _decryptor) { Argument = range.Key };
        }

        var registry = FindsPrefix ? await RegistrySearch.FindAsync(sources) : RegistryKeys.Of(range.Key.ToByteArray());
        var objects = await _objects.ResolveAsync(registry, () => registry.ReadDefinitionsAsync(sources), _decryptor);
        return new(objects.ToKeys(withEphemeral), objects, _decryptor);
    }
}
