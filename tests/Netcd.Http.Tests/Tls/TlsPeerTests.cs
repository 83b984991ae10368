using Netcd.Http.Tls;

namespace Netcd.Http.Tests.Tls;

/// <summary>A handler sees whether a request came over TLS, and with which certificate.</summary>
public sealed class TlsPeerTests
{
    [Fact]
    public void A_plain_connection_has_no_TLS_peer() => Assert.EndsWith("\r\n\r\nFalse nobody", GetResponse(tls: null));

    [Fact]
    public void A_connection_without_a_client_certificate_is_still_TLS() =>
        Assert.EndsWith("\r\n\r\nTrue nobody", GetResponse(new TlsPeer(CommonNames: [])));

    [Fact]
    public void The_common_name_of_a_client_certificate_is_exposed() =>
        Assert.EndsWith("\r\n\r\nTrue alice", GetResponse(new TlsPeer(["alice", "ca"])));

    [Fact]
    public void The_name_of_the_CA_is_not_mistaken_for_the_client_name() =>
        Assert.EndsWith("\r\n\r\nTrue nobody", GetResponse(new TlsPeer(["", "ca"])));

    private static string GetResponse(TlsPeer? tls)
    {
        using var client = new TestClient(new SampleHandler(), TimeProvider.System, responseBytesMax: 0, tls);
        client.Send("GET /tls HTTP/1.1\r\nHost: a\r\n\r\n");
        return client.Receive();
    }
}
