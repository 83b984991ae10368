using Netcd.Ctl.Tools.Recovery;
using Netcd.Raft.Log;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>What <c>dump</c> prints for v2 requests.</summary>
public sealed class V2DescriptionTests
{
    [Theory]
    [InlineData("080112035055541A042F312F612201313201303807400148C0843D880101",
        "PUT \"/1/a\" = \"1\" prevValue=\"0\" prevIndex=7 prevExist=true expires=1970-01-01T00:00:00.001Z refresh=true")]
    [InlineData("0801120644454C4554451A042F312F6128016001", "DELETE \"/1/a\" dir=true recursive=true")]
    [InlineData("0801120453594E431A0078C0843D", "SYNC  time=1970-01-01T00:00:00.001Z")]
    [InlineData("120E08011204514745541A042F312F61", "QGET \"/1/a\"")] // Wrapped.
    public void A_request_is_printed_with_its_options(string data, string text) => Assert.Equal(
        text, EntryFormatter.Format(new Entry { Type = EntryType.Normal, Id = new EntryId(2, 5), Data = Convert.FromHexString(data) }));
}
