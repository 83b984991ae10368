using System.Text.Json;
using Netcd.Server.Startup.Pods;

namespace Netcd.Tests.StatefulSets;

public sealed class VolumeClaimTests
{
    [Theory]
    [InlineData("'spec':{},'status':{'phase':'Pending'}", true)]
    [InlineData("'spec':{'volumeName':'v'},'status':{'phase':'Bound'}", false)]
    [InlineData("'spec':{},'status':{'phase':'Lost'}", false)]
    [InlineData("'spec':{'volumeName':'v'},'status':{'phase':'Pending'}", false)]
    [InlineData("'spec':{'selector':{}},'status':{'phase':'Pending'}", false)]
    [InlineData("'spec':{'dataSource':{}},'status':{'phase':'Pending'}", false)]
    [InlineData("'spec':{'dataSourceRef':{}},'status':{'phase':'Pending'}", false)]
    [InlineData("'spec':{}", false)]
    public void Only_a_pending_claim_without_a_source_is_blank(string fields, bool isBlank)
    {
        using var json = JsonDocument.Parse($"{{'metadata':{{'name':'data-s-2'}},{fields}}}".Replace('\'', '"'));

        Assert.Equal(new VolumeClaim("data-s-2", isBlank), VolumeClaim.Read(json.RootElement));
    }
}
