using Netcd.Server.V2.Auth;

namespace Netcd.Server.Tests.Auth;

public sealed class V2KeyPermissionsTests
{
    [Fact]
    public void A_permission_is_revoked_also_after_one_that_was_never_granted()
    {
        var granted = new V2KeyPermissions { Read = ["/a", "/b"], Write = ["/b"] };
        var revoke = new V2KeyPermissions { Read = ["/never", "/b"], Write = ["/never", "/b"] };

        Assert.True(granted.TryChange(grant: null, revoke, out var left, out _));

        Assert.Equal(["/a"], left.Read.ToArray());
        Assert.Empty(left.Write);
    }
}
