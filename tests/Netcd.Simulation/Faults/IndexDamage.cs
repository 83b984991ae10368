using Netcd.Simulation.Running;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Faults;

/// <summary>Before a start, damages the saved index or replaces it with an older one of any member. No member may notice.</summary>
internal sealed class IndexDamage(ulong seed)
{
    public const string Path = "/data/member/index";

    private readonly SimulationRandom _random = new(seed ^ 0x1DE8);
    private byte[] _earlier = [];

    public void OnBoot(Host host)
    {
        if (host.Files is not { IsFull: false } files || !files.FileExists(Path))
        {
            return;
        }

        var content = files.ReadAll(Path);
        if (_random.Percent(40))
        {
            Damage(files, [.. content]);
        }

        _earlier = content;
    }

    private void Damage(MemoryFileSystem files, byte[] content)
    {
        var kind = _random.Pick(Enum.GetValues<DamageKind>());
        if (FileDamage.Draw(kind, Path, content, _earlier, aim: [], _random) is var (offset, bytes))
        {
            bytes.CopyTo(content, offset);
        }

        files.WriteAll(Path, _random.Percent(25) ? _earlier : _random.Percent(25) ? content[.._random.Below(content.Length + 1)] : content);
    }
}
