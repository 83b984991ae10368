#if EMBEDDED
using Netcd.Client.V3;
using Netcd.Embedded;
using Netcd.Embedded.Tls;

/// <summary>The member that the program hosts for its own clients.</summary>
internal static class OwnMember
{
    /// <summary>Serves the URL with the clients' certificate, and listens for peers on the next port.</summary>
    public static async Task<EmbeddedMember> StartAsync(Uri url, NetcdV3ClientOptions client, CancellationToken deadline)
    {
        var options = new EmbeddedMemberOptions
        {
            DataDirectory = Path.Combine(AppContext.BaseDirectory, "data"),
            ListenClientUrls = url.OriginalString,
            ListenPeerUrls = $"http://127.0.0.1:{url.Port + 1}",
            ClientTls = new EmbeddedTls
            {
                Certificate = client.Certificate!,
                Authorities = client.Authorities,
                RequiresClientCertificate = true,
            },
        };
        var member = await EmbeddedMember.StartAsync(options, cancellationToken: deadline);
        await member.Ready.WaitAsync(deadline);
        return member;
    }
}
#endif
