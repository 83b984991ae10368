using System.Net;
using System.Net.Sockets;
using Netcd.Testing.Ports;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Testing;

/// <summary>Test clusters never share a port. The system holds each reservation, so that is true across processes too.</summary>
public sealed class ReservedPortTests
{
    [Fact]
    public void A_port_stays_reserved_while_its_member_is_stopped()
    {
        using var port = ReservedPort.Reserve();
        Assert.Null(ReservedPort.TryReserve(port.Number));

        port.Listen().Dispose(); // The member stops.
        Assert.Null(ReservedPort.TryReserve(port.Number));

        port.Reclaim();
        Assert.Null(ReservedPort.TryReserve(port.Number));
    }

    [Fact]
    public void A_port_that_another_program_listens_on_is_skipped()
    {
        var number = FreePorts.Take();
        using var other = new TcpListener(IPAddress.Loopback, number);
        other.Start();

        Assert.Null(ReservedPort.TryReserve(number));
    }
}
