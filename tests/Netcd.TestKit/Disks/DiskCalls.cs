namespace Netcd.TestKit.Disks;

/// <summary>Kinds of system calls on files.</summary>
[Flags]
public enum DiskCalls
{
    None = 0,
    Syncs = 1,
    Reads = 2,
    Writes = 4,
}
