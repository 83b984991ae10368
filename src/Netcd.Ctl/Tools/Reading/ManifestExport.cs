using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>Chooses the objects for <c>kubectl apply</c>, writes them, and names all that it leaves out.</summary>
internal sealed class ManifestExport(Invocation call, PastKeys keys, PastSource source)
{
    private readonly ManifestFile _file = new();
    private readonly ManifestAdvice _advice = new();
    private readonly HashSet<ObjectKey> _madeEndpoints = [];
    private readonly HashSet<ByteString> _neededDefinitions = [];
    private readonly List<string> _recreated = [];
    private readonly List<string> _finished = [];
    private int _others;
    private int _exitCode = ExitCode.Success;

    public async Task<int> WriteAsync(List<KeyValue> pairs, string top)
    {
        var stored = pairs.Select(pair => new StoredObject(keys.Identify(pair.Key, decoded: null) ?? default, pair));
        _madeEndpoints.UnionWith(
            stored.Where(static one => one.HasSelector).Select(static service => service.Key with { Resource = ObjectKey.Endpoints }));

        // A claim depends on whether its volume is written, and a definition on whether its objects are.
        var ordered = pairs.OrderBy(static pair => Has(pair, ObjectKey.Volumes) ? 0 : Has(pair, ObjectKey.Definitions) ? 2 : 1);
        foreach (var pair in ordered)
        {
            Add(pair);
        }

        var missing = _neededDefinitions.Except(pairs.Select(static pair => pair.Key)).ToList();
        foreach (var definition in missing is [] ? [] : await source.ReadAsync(KeySelection.Of(missing)))
        {
            Add(keys.Decryptor.Open(definition));
        }

        NoteLeftOut();
        await ExportFile.WriteAsync(
            call, _file.ToYaml().ToAsyncEnumerable(), () => Pluralizer.Of(_file.Count, $"object of {top} is", $"objects of {top} are"));
        call.Console.Output.Flush();
        foreach (var line in _advice.Lines.Concat(_file.ExplainApply(call.Arguments.ElementAtOrDefault(1))))
        {
            call.Console.Errors.WriteLine(SingleLine.Escape(line));
        }

        return _exitCode;

        static bool Has(KeyValue pair, string resource) => pair.Key.ToStringUtf8().Contains($"/{resource}/", StringComparison.Ordinal);
    }

    private void Add(KeyValue pair)
    {
        var decoded = new EncodedValue(pair.Value.Memory).Decode(out var problem);
        var found = keys.Identify(pair.Key, decoded);
        var name = PastKeys.NameOf(pair.Key, found);
        if (problem is not null)
        {
            Report($"{name}: it is {problem}");
        }
        else if (decoded is null ? found is null : decoded is { Name: "", Kind: "Endpoints" or "RangeAllocation" })
        {
            _others++; // The API server's own records, such as its leases and the ranges of its addresses.
        }
        else if (decoded is null || found is not { } key || decoded.Name == "")
        {
            Report($"{name}: {(decoded is null ? "its value is no Kubernetes object" : "the name in its value does not fit its key")}");
        }
        else
        {
            Add(new StoredObject(key, pair), decoded, name);
        }
    }

    private void Add(StoredObject stored, KubernetesObject decoded, string name)
    {
        var key = stored.Key;
        var isWanted = keys.Names(stored.Pair.Key) || _neededDefinitions.Contains(stored.Pair.Key);
        if (!isWanted && (key.IsEphemeral || ClusterMade.Includes(decoded) || _madeEndpoints.Contains(key)))
        {
            _recreated.Add(key.Kind);
            return;
        }

        if (!isWanted && stored.HasFinished)
        {
            _finished.Add(key.Kind);
            return;
        }

        var manifest = ManifestOf(decoded);
        if (manifest.UnknownFields is [var field, ..])
        {
            Report($"{name}: it would lose {field}, whose name this netcdctl does not know");
            return;
        }

        var path = stored.Pair.Key.ToStringUtf8();
        var registry = keys.Registry ?? new RegistryKeys(path[..^key.ToString().Length]);
        var value = stored.Pair.Value.Memory;
        _file.Add(key, manifest.IsLarge, () => ManifestOf(new EncodedValue(value).Decode(out _)!).Yaml); // It was decoded before.
        _advice.Add(stored, decoded, registry, _file);
        if (key.IsCustom)
        {
            _neededDefinitions.Add(registry.Encode(key.Definition));
        }
    }

    private ApplyManifest ManifestOf(KubernetesObject decoded) =>
        ApplyManifest.Of(decoded, volume => _file.Contains(new(ObjectKey.Volumes, Namespace: "", volume)));

    private void NoteLeftOut()
    {
        Note("the cluster makes them anew", _recreated);
        Note("they have finished, and would run again", _finished);
        if (_others > 0)
        {
            call.Console.Errors.WriteLine($"Left out: {Pluralizer.Keys(_others)} without an object that the API server serves.");
        }

        void Note(string reason, List<string> kinds)
        {
            if (kinds is not [])
            {
                var counts = kinds.CountBy(static kind => kind).Select(static kind => $"{kind.Key} ({kind.Value})");
                call.Console.Errors.WriteLine(SingleLine.Escape($"Left out, since {reason}: {string.Join(", ", counts)}."));
            }
        }
    }

    private void Report(string problem)
    {
        call.Console.Errors.WriteLine($"Not exported: {SingleLine.Escape(problem)}.");
        _exitCode = ExitCode.ServerError;
    }
}
