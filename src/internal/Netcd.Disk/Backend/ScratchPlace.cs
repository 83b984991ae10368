namespace Netcd.Disk.Backend;

/// <summary>Where a <see cref="ScratchBackend"/> lies.</summary>
/// <param name="Near">A path that need not exist. The file lies in the nearest directory that does.</param>
/// <param name="IsForMember">Whether it will become a member's <c>db</c>, and so goes to the disk while it is written.</param>
public readonly record struct ScratchPlace(string Near, bool IsForMember)
{
    public static implicit operator ScratchPlace(string near) => new(near, IsForMember: false);
}
