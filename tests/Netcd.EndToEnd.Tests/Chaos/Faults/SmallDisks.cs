using Netcd.EndToEnd.Tests.Cluster.Running;
using Netcd.EndToEnd.Tests.Faults;

namespace Netcd.EndToEnd.Tests.Chaos.Faults;

/// <summary>
/// Gives each netcd a small file system for its data, so that a test can fill it. etcd, which exits on a full disk, uses a normal
/// directory. So do all members if mounting is not possible.
/// </summary>
internal sealed class SmallDisks : IDisposable
{
    private const int Megabytes = 96;

    private readonly Dictionary<string, SmallFileSystem> _byMember = new(StringComparer.Ordinal);

    /// <summary>Whether disks can be filled. Mounting requires root.</summary>
    public static bool IsSupported => Environment.IsPrivilegedProcess;

    /// <summary>Mounts a file system for each of these members.</summary>
    public static async Task<SmallDisks> MountAsync(IEnumerable<string> members)
    {
        var disks = new SmallDisks();
        foreach (var member in members.Where(_ => IsSupported))
        {
            disks._byMember[member] = await SmallFileSystem.MountAsync(Megabytes);
        }

        return disks;
    }

    public bool HasDisk(ProcessMember member) => _byMember.ContainsKey(member.Name);

    /// <summary>Returns a member's data directory, or null to use the default.</summary>
    public string? DirectoryOf(string member) => _byMember.GetValueOrDefault(member)?.Child("data");

    public void Fill(ProcessMember member) => _byMember[member.Name].Fill();

    public void Free(ProcessMember member) => _byMember[member.Name].Free();

    public void Dispose()
    {
        foreach (var disk in _byMember.Values)
        {
            disk.Dispose();
        }
    }
}
