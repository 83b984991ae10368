using Netcd.Host.Ports;

namespace Netcd.Tests.Hosting;

public sealed class PortLimitsTests
{
    [Theory]
    [InlineData(256)]
    [InlineData(1024)]
    [InlineData(1 << 20)]
    public void The_connection_limits_leave_file_descriptors_for_the_data(int maxOpenFiles)
    {
        var limits = PortLimits.ForOpenFiles(maxOpenFiles);
        var connections = limits.Clients.ConnectionsMax + limits.Peers.ConnectionsMax + limits.Metrics.ConnectionsMax;

        Assert.Equal(maxOpenFiles - PortLimits.ReservedFiles, connections);
        Assert.InRange(limits.Clients.ConnectionsMax, connections / 2, connections);
        Assert.InRange((2 * limits.ForProxy().Clients.ConnectionsMax) + limits.Metrics.ConnectionsMax, connections - 1, connections);
    }
}
