using Netcd.Client.Contents;
using Netcd.Client.Keys;
using Netcd.Client.Watching;

namespace Netcd.Client.Tests.Contents;

public sealed class DirectoryContentTests
{
    /// <summary>Events on /d, which holds /d/a, /d/s/b and /d/s/c, and the keys expected after each.</summary>
    public static TheoryData<KeyAction, KeyNode, string[]> Events => new()
    {
        { KeyAction.Set, new KeyNode { Key = "/d/new", Value = "x" }, ["/d/a", "/d/new", "/d/s/b", "/d/s/c"] },
        { KeyAction.Update, new KeyNode { Key = "/d/a", Value = "x" }, ["/d/a", "/d/s/b", "/d/s/c"] },
        { KeyAction.Delete, new KeyNode { Key = "/d/a" }, ["/d/s/b", "/d/s/c"] },
        { KeyAction.Delete, new KeyNode { Key = "/d/s", IsDirectory = true }, ["/d/a"] },
        { KeyAction.Expire, new KeyNode { Key = "/d", IsDirectory = true }, [] },
        { KeyAction.Expire, new KeyNode { Key = "/d/s/b" }, ["/d/a", "/d/s/c"] },
        { KeyAction.Create, new KeyNode { Key = "/d/e", IsDirectory = true }, ["/d/a", "/d/s/b", "/d/s/c"] },
        { KeyAction.Set, new KeyNode { Key = "/d/a", IsDirectory = true }, ["/d/s/b", "/d/s/c"] }, // A directory replaces the key.
    };

    [Theory]
    [MemberData(nameof(Events))]
    public void Events_update_only_the_affected_keys(KeyAction action, KeyNode node, string[] expected)
    {
        var directory = new KeyNode
        {
            Key = "/d",
            IsDirectory = true,
            Nodes =
            [
                new KeyNode { Key = "/d/a", Value = "1" },
                new KeyNode
                {
                    Key = "/d/s",
                    IsDirectory = true,
                    Nodes = [new KeyNode { Key = "/d/s/b", Value = "2" }, new KeyNode { Key = "/d/s/c", Value = "3" }],
                },
            ],
        };
        var before = DirectoryContent.Empty.After(new KeyResync(7, directory, Loss: null));

        var after = before.After(new KeyChanged(8, new KeyAnswer { Event = new KeyEvent { Action = action, Node = node } }));

        Assert.Equal(expected, after.Keys.Keys);
        Assert.Equal(8UL, after.Index);
        Assert.Equal(["/d/a", "/d/s/b", "/d/s/c"], before.Keys.Keys);
    }
}
