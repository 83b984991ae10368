using Google.Protobuf;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Kubernetes.Showing;
using Netcd.Server.Repair;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>Says how an exported object will differ from the original once the controllers have acted on it.</summary>
internal sealed class ManifestAdvice
{
    private readonly List<string> _lines = [];
    private readonly List<string> _volumes = [];
    private bool _lacksVolume;

    public IEnumerable<string> Lines
    {
        get
        {
            foreach (var line in _lines)
            {
                yield return line;
            }

            if (_volumes is not [])
            {
                yield return "Note: these volumes are written with the policy Retain. Each names its old disk, which a copy would share "
                    + $"with an original that still runs: {string.Join(", ", _volumes)}.";
            }

            if (_lacksVolume || _volumes is not [])
            {
                var free = "kubectl patch pv NAME -p " + DamageAdvice.Quote("""{"spec":{"claimRef":{"uid":null}}}""");
                yield return $"If the cluster still has a claim's volume, and shows it as Released, first free it with: {free}";
            }
        }
    }

    /// <param name="stored">An object of the file. Volumes come before their claims.</param>
    /// <param name="written">What the file has of it.</param>
    /// <param name="registry">Its API server.</param>
    /// <param name="file">The file.</param>
    public void Add(StoredObject stored, KubernetesObject written, RegistryKeys registry, ManifestFile file)
    {
        var name = PastKeys.NameOf(ByteString.Empty, stored.Key);
        if (stored.Key.Resource == ObjectKey.Volumes)
        {
            _volumes.Add(stored.Key.Name);
        }
        else if (stored.Volume is { } volume && !file.Contains(volume))
        {
            _lacksVolume = true;
            var outcome = written.Tree["spec"]?["volumeName"] is null ? "gets an empty volume" : "waits for it";
            _lines.Add($"Warning: the file lacks the volume of {name}, so a new claim {outcome}. For the old data, export "
                + $"{registry.PathOf(volume)} too, and apply that first.");
        }
        else if (written.IsAccountToken)
        {
            _lines.Add($"Note: {name} is written without its token, which only the old service account accepts. It gets a new one.");
        }
        else if (stored.HasFinished)
        {
            _lines.Add($"Warning: {name} has finished, and will run again.");
        }

        if (stored is { Key.Resource: ObjectKey.Claims, Controller: { Kind: "Pod" } pod })
        {
            _lines.Add($"Warning: {name} is an ephemeral volume. A new pod named {pod.Name} does not start while that claim exists.");
        }
    }
}
