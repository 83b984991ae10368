using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Server.Repair;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>A YAML stream in an order in which Kubernetes accepts each object, and the commands that apply it.</summary>
internal sealed class ManifestFile
{
    /// <summary>kubectl looks up all kinds before it applies the first object, so the part above this line must be applied alone.</summary>
    private const string EndOfDefinitions = "# End of the definitions";

    private readonly List<(ObjectKey Key, bool IsLarge, Func<string> ToYaml)> _objects = [];
    private readonly HashSet<ObjectKey> _keys = [];

    private enum Stage
    {
        Definition,
        Namespace,

        /// <summary>Such as volumes, which must be there before their claims get others, and the classes that pods name.</summary>
        ClusterScoped,

        /// <summary>Kubernetes refuses a pod, and deletes a token, whose service account is missing.</summary>
        Account,
        Plain,
        Workload,

        /// <summary>Its operator would make the secrets and claims that it does not find.</summary>
        Custom,

        /// <summary>A new quota refuses all that it counts until a controller has seen it, and a webhook until its pods run.</summary>
        Gate,
    }

    public int Count => _objects.Count;

    private bool NeedsDefinitionsFirst => _keys.Any(key => key.IsCustom && _keys.Contains(key.Definition));

    /// <summary>The YAML is made when it is written, since it takes several times the memory of the stored object.</summary>
    public void Add(ObjectKey key, bool isLarge, Func<string> toYaml)
    {
        _objects.Add((key, isLarge, toYaml));
        _keys.Add(key);
    }

    public bool Contains(ObjectKey key) => _keys.Contains(key);

    public IEnumerable<string> ToYaml()
    {
        var ordered = _objects.OrderBy(static one => StageOf(one.Key)).ToList();
        var last = NeedsDefinitionsFirst ? ordered.FindLastIndex(static one => StageOf(one.Key) == Stage.Definition) : -1;
        return ordered.Select((one, place) => (place > 0 ? "---\n" : "") + one.ToYaml() + (place == last ? $"{EndOfDefinitions}\n" : ""));
    }

    /// <summary>Yields nothing if a plain <c>kubectl apply</c> will do.</summary>
    /// <param name="path">The file; null or "-" for standard output.</param>
    public IEnumerable<string> ExplainApply(string? path)
    {
        // A controller creates the default account of a new namespace, perhaps between kubectl's read and its write.
        var needsServerSide = _objects.Exists(static one => one.IsLarge || one.Key is ("serviceaccounts", _, "default"));
        var file = path is null or "-" ? "FILE" : DamageAdvice.Quote(path);
        var apply = needsServerSide ? "kubectl apply --server-side --force-conflicts" : "kubectl apply";
        if (NeedsDefinitionsFirst)
        {
            var definitions = $"sed '/^{EndOfDefinitions}/q' {file}";
            yield return "The file begins with resource definitions, which replace those of the cluster, for all namespaces. "
                + "If the cluster has newer ones, take them out of the file, and run only the last of these commands. To apply the file:";
            yield return $"  {definitions} | {apply} --filename -";
            yield return $"  {definitions} | kubectl wait --for condition=established --filename -";
        }
        else if (needsServerSide)
        {
            yield return "A plain kubectl apply may fail for a large object, or for a default service account. To apply the file:";
        }
        else
        {
            yield break;
        }

        yield return $"  {apply} --filename {file}";
    }

    private static Stage StageOf(ObjectKey key) => key switch
    {
        { Resource: ObjectKey.Definitions } => Stage.Definition,
        { Resource: ObjectKey.Namespaces } => Stage.Namespace,
        { Resource: "resourcequotas" or "limitranges" or "apiregistration.k8s.io/apiservices" } => Stage.Gate,
        { Resource: "validatingwebhookconfigurations" or "mutatingwebhookconfigurations" } => Stage.Gate,
        { Resource: "validatingadmissionpolicybindings" or "mutatingadmissionpolicybindings" } => Stage.Gate,
        { IsCustom: true } => Stage.Custom,
        { Namespace: "" } => Stage.ClusterScoped,
        { Resource: "serviceaccounts" } => Stage.Account,
        { IsWorkload: true } => Stage.Workload,
        _ => Stage.Plain,
    };
}
