using System.Text.RegularExpressions;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Server.Repair;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>What is left for the operator to do. Each step is a reason, and commands to paste.</summary>
internal sealed partial class UndoSteps(Invocation call, RegistryKeys keys)
{
    /// <summary>The last step of an undo that has created an object, unless a <see cref="ControllerPause"/> has taken it.</summary>
    public const string Restart = "Last, restart kube-controller-manager on each control plane node, as docs/undo.md shows: it has no "
        + "Lease that undo can take. Until then its garbage collector treats the restored UIDs as deleted, and may delete what they own, "
        + "claims included.";

    /// <summary>What leads to the same cluster. A password is not printed.</summary>
    private static readonly string[] ConnectionFlags =
    [
        "endpoints", "endpoint", "peers", "discovery-srv", "insecure-discovery", "no-sync", "ca-file", "cert-file", "key-file", "cacert",
        "cert", "key", "username", "password-file",
    ];

    private static readonly string[] SourceFlags =
    [
        "backup-url", "backup-key-file", "history", "kept", "include-deleted", "snapshot", "skip-hash-check", "other-cluster",
        "encryption-provider-config",
    ];

    private readonly List<string> _lines = [];

    public IReadOnlyList<string> Lines => _lines;

    /// <summary>Whether data is missing until a step is taken, though no object has failed.</summary>
    public bool AreRequired { get; set; }

    public static string Kubectl(params IEnumerable<string> arguments) => Join(["kubectl", .. arguments]);

    public static string Retain(string volume) =>
        Kubectl("patch", "pv", volume, "-p", """{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}""");

    public void Add(string reason, params IEnumerable<string> commands)
    {
        _lines.Add(SingleLine.Escape(reason));
        _lines.AddRange(commands.Distinct().Select(static command => $"  {command}"));
    }

    public void Clear() => _lines.Clear();

    public string UndoKey(ObjectKey key, long revision) => Undo([keys.PathOf(key), "--exact", "--revision", $"{revision}"]);

    public string UndoObject(ObjectKey key, long revision) => Undo([keys.Prefix, "--only", key.FullName, "--revision", $"{revision}"]);

    public string UndoNamespace(string name, long revision, params IEnumerable<ObjectKey> only) => Undo(
    [
        keys.Prefix, "--namespace", name, "--revision", $"{revision}",
        .. only.SelectMany(static key => new[] { "--only", key.KindAndName }),
    ]);

    private static string Join(IEnumerable<string> words) => SingleLine.Escape(string.Join(' ', words.Select(DamageAdvice.Quote)));

    private static IEnumerable<string> Given(ParsedFlags flags, string[] names) =>
        from name in names
        where flags.Find(name) is not null && flags.IsGiven(name)
        select $"--{name}={(name == "username" ? flags.Text(name).Split(':')[0] : UrlLogin().Replace(flags.Text(name), ""))}";

    [GeneratedRegex("(?<=://)[^/,]*@")]
    private static partial Regex UrlLogin();

    private string Undo(IEnumerable<string> arguments) =>
        Join(["netcdctl", .. Given(call.Global, ConnectionFlags), "undo", .. arguments, .. Given(call.Flags, SourceFlags)]);
}
