using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Kubernetes.Schema;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Finds the objects that an undo of keys overwrites, and makes each write a <see cref="LiveUpdate"/>.</summary>
/// <param name="registries">The API servers that the keys may belong to.</param>
/// <param name="decryptor">Tells a value that only has another key.</param>
internal sealed class LiveObjects(IReadOnlyList<Registry> registries, Decryptor decryptor)
{
    private readonly Dictionary<(Registry, string Resource), bool> _hasStatus = [];

    /// <summary>Returns what to write for a key that the cluster has.</summary>
    public KeyValue Adapt(KeyValue present, KeyValue wanted) =>
        present.Value == wanted.Value || Identify(present.Key) is not var (_, key) ? wanted
        : decryptor.ReadAlike(present, wanted) ? new(wanted) { Value = present.Value }
        : LiveUpdate.Of(new(key, present), new(key, wanted)).Pair;

    /// <summary>Refuses to rewind the status of objects.</summary>
    /// <param name="overwritten">Keys whose live status cannot be kept, each with the reason.</param>
    /// <param name="allowsConflicts">Whether it only warns.</param>
    /// <param name="report">Gets the refusal.</param>
    public async Task RefuseOldStatusAsync(
        IEnumerable<(ByteString Key, string Obstacle)> overwritten, bool allowsConflicts, UndoReport report)
    {
        var rewound = new List<string>();
        foreach (var (path, obstacle) in overwritten)
        {
            if (Identify(path) is var (registry, key) && await HasStatusAsync(registry, key))
            {
                rewound.Add(SingleLine.Escape($"{key.FullName} is {obstacle}"));
            }
        }

        if (rewound is not [var first, .. var others])
        {
            return;
        }

        var problem = $"{first}, so undo cannot keep its live status{(others is [] ? "" : $", nor that of {others.Count} more")}. With an "
            + "old status, a finished job may run again, and an operator may miss the change";
        if (allowsConflicts)
        {
            report.Note($"Warning: {problem}.");
        }
        else
        {
            report.Refuse(
                ExitCode.ServerError, $"{problem}. Revert the change with kubectl. To write the old status too, add --allow-conflicts.");
        }
    }

    /// <summary>The longest prefix wins.</summary>
    public (Registry Registry, ObjectKey Key)? Identify(ByteString path)
    {
        foreach (var registry in registries.OrderByDescending(static one => one.Prefix.Length))
        {
            if (registry.Keys.Decode(path.Span) is { } key)
            {
                return (registry, key);
            }
        }

        return null;
    }

    /// <summary>A kind of which nothing is known may have one.</summary>
    private async Task<bool> HasStatusAsync(Registry registry, ObjectKey key)
    {
        if (!_hasStatus.TryGetValue((registry, key.Resource), out var hasStatus))
        {
            hasStatus = (key.IsCustom ? await DefinesStatusAsync(registry, key) : ApiResources.HasStatus(key.Kind)) ?? true;
            _hasStatus[(registry, key.Resource)] = hasStatus;
        }

        return hasStatus;
    }

    private static async Task<bool?> DefinesStatusAsync(Registry registry, ObjectKey key)
    {
        try
        {
            // A stored definition has these fields once if they are the same in all versions.
            return (await registry.GetAsync(key.Definition))?.Spec is not { } spec ? null : spec.Items("versions").Append(spec).Any(
                static part => part["subresources"]?["status"] is not null
                    || ((part["schema"] ?? part["validation"])?["openAPIV3Schema"] is { } schema
                        && (schema["properties"]?["status"] is not null || schema["x-kubernetes-preserve-unknown-fields"]?.Number == 1)));
        }
        catch (NetcdV3Exception denied) when (denied.Message == V3Errors.PermissionDenied)
        {
            return null;
        }
    }
}
