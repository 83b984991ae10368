using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Subtrees;
using Netcd.Ctl.Tools.Undo.Kubernetes;
using Netcd.Ctl.Tools.Undo.Kubernetes.Objects;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Past;

/// <summary>Writes Kubernetes' objects as one YAML stream for <c>kubectl apply</c>, and names all that it leaves out.</summary>
internal static class ManifestExport
{
    public static async Task<int> WriteAsync(Invocation call, PastKeys keys, List<KeyValue> pairs, string top)
    {
        var (manifests, recreated, exitCode) = (new List<(ObjectKey Key, string Yaml)>(), new List<string>(), ExitCode.Success);
        var areNamed = pairs is [_] || call.Flags.IsGiven("only");
        var others = 0;
        var endpoints = pairs.Select(pair => new StoredObject(keys.Identify(pair.Key, decoded: null) ?? default, pair))
            .Where(ResourceRules.Selects).Select(static service => service.Key with { Resource = ObjectKey.Endpoints }).ToHashSet();
        foreach (var pair in pairs)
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
                others++; // The API server's own records, such as its leases and the ranges of its addresses.
            }
            else if (decoded is null || found is not { } key || decoded.Name == "")
            {
                Report($"{name}: {(decoded is null ? "its value is no Kubernetes object" : "the name in its value does not fit its key")}");
            }
            else if (!areNamed && (key.IsEphemeral || decoded.IsMadeByCluster || endpoints.Contains(key)))
            {
                recreated.Add(key.Kind);
            }
            else
            {
                var manifest = ApplyManifest.Of(decoded);
                manifests.Add((key, manifest.Yaml));
                manifest.UnknownFields.ToList().ForEach(field => Report($"{field} of {name}: this netcdctl does not know its name"));
            }
        }

        if (recreated is not [])
        {
            var counts = recreated.CountBy(static kind => kind).Select(static kind => $"{kind.Key} ({kind.Value})");
            call.Console.Errors.WriteLine(SingleLine.Escape($"Left out, since the cluster makes them anew: {string.Join(", ", counts)}."));
        }

        if (others > 0)
        {
            call.Console.Errors.WriteLine($"Left out: {Pluralizer.Keys(others)} without an object that the API server serves.");
        }

        var ordered = manifests.OrderBy(static one => one.Key.Resource is not (ObjectKey.Namespaces or ObjectKey.Definitions));
        await ExportCommand.WriteAsync(
            call, string.Join("---\n", ordered.Select(static one => one.Yaml)),
            Pluralizer.Of(manifests.Count, $"object of {top} is", $"objects of {top} are"));
        return exitCode;

        void Report(string problem)
        {
            call.Console.Errors.WriteLine($"Not exported: {SingleLine.Escape(problem)}.");
            exitCode = ExitCode.ServerError;
        }
    }
}
