using Netcd.Ctl.Tools.Recovery;
using Netcd.Raft.Log;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Tests how <c>dump</c> describes v3 requests, encoded as in the log of etcd 3.4.23.</summary>
public sealed class V3DescriptionTests
{
    /// <summary>The request header, which holds the request ID.</summary>
    private const string Header = "A2060B0884C2A6BBD6D0E88DE401";

    [Theory]
    [InlineData("22060A0161120131", "Put \"a\" = \"1\"")]
    [InlineData("22100A01631201781888C2A6BBD6D0E88D64", "Put \"c\" = \"x\" lease=641ba2856769a108")]
    [InlineData("22050A01633001", "Put \"c\" = \"\" keeps its lease")]
    [InlineData("22050A01632801", "Put \"c\" keeps its value")]
    [InlineData("2A030A0161", "DeleteRange \"a\"")]
    [InlineData("2A060A0161120162", "DeleteRange \"a\" to \"b\"")]
    [InlineData("2A060A0161120100", "DeleteRange \"a\" and all behind it")]
    [InlineData("420D08D8041088C2A6BBD6D0E88D64", "LeaseGrant 641ba2856769a108 ttl=600s")]
    [InlineData("4A0A0888C2A6BBD6D0E88D64", "LeaseRevoke 641ba2856769a108")]
    [InlineData(
        "32220A051A01622001120812060A0164120131120812060A016512013212051A030A0162",
        "Txn if (ver(\"b\") = 1) then (Put \"d\" = \"1\", Put \"e\" = \"2\", DeleteRange \"b\")")]
    [InlineData("3A0408051001", "Compact revision=5")]
    [InlineData("520F08011088C2A6BBD6D0E88DE4011801", "Alarm ACTIVATE NOSPACE member=e41ba2856769a108")]
    [InlineData("E2440C0A04726F6F74120272701A00", "UserAdd \"root\"")] // The password is readable in the log but is not printed.
    [InlineData("E244070A01751A020801", "UserAdd \"u\" without a password")]
    [InlineData("EA44030A0175", "UserDelete \"u\"")]
    [InlineData("F244030A0175", "UserGet \"u\"")]
    [InlineData("FA440B0A0175120270771A026868", "UserChangePassword \"u\"")]
    [InlineData("8245060A0175120172", "UserGrantRole \"u\" role=\"r\"")]
    [InlineData("8A45060A0175120172", "UserRevokeRole \"u\" role=\"r\"")]
    [InlineData("924500", "UserList")]
    [InlineData("824B030A0172", "RoleAdd \"r\"")]
    [InlineData("8A4B030A0172", "RoleDelete \"r\"")]
    [InlineData("924B030A0172", "RoleGet \"r\"")]
    [InlineData("9A4B0D0A0172120808021201611A0162", "RoleGrantPermission \"r\" READWRITE \"a\" to \"b\"")]
    [InlineData("A24B060A0172120161", "RoleRevokePermission \"r\" \"a\"")]
    [InlineData("A23F0B0A0175120270771A02746B", "Authenticate \"u\"")]
    [InlineData("C23E00", "AuthEnable")]
    [InlineData("C2BB0100", "a request of 18 bytes that only a later version of etcd knows")]
    public void A_v3_request_is_described_by_its_operation(string request, string text)
    {
        var entry = new Entry
        {
            Type = EntryType.Normal,
            Id = new EntryId(Term: 2, Index: 5),
            Data = Convert.FromHexString(request + Header),
        };

        Assert.Equal(text, EntryFormatter.Format(entry));
    }
}
