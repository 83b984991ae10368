using Netcd.Disk.Objects;
using Netcd.TestKit.Processes;

namespace Netcd.Disk.Tests.Objects;

/// <summary>Root runs netcdctl on the backup of a member that runs as another user.</summary>
[Trait("Tier", "System")]
public sealed class DirectoryOwnerTests
{
    [Theory]
    [InlineData("bases", "65534")]
    [InlineData(".", "0")] // Whoever owns only the root cannot read the backup, and must not get a copy of it.
    public void What_root_stores_belongs_to_the_writer_of_the_backup(string usersFolder, string owner)
    {
        using var root = new TemporaryDirectory();
        using var store = new DirectoryObjectStore(root.Path);
        store.TryCreate("bases/first", "a"u8.ToArray());
        ChildProcess.Succeed("chown", "65534", root.Child(usersFolder));

        store.TryCreate("kept/timeline/point", "b"u8.ToArray());

        Assert.All(
            ["kept", "kept/timeline", "kept/timeline/point"],
            name => Assert.Equal(owner, ChildProcess.Succeed("stat", "--format=%u", root.Child(name)).Trim()));
    }
}
