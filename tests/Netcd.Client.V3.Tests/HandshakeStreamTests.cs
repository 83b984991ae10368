using System.Text;
using Netcd.Client.V3.Connections;

namespace Netcd.Client.V3.Tests;

public sealed class HandshakeStreamTests
{
    /// <summary>HttpClient reads and writes at once, and reports the failure of either.</summary>
    [Theory]
    [InlineData("HTTP/1.1 505 HTTP Version Not Supported\r\n", "does not speak HTTP/2")]
    [InlineData("", "closed during the HTTP/2 handshake. The member may require TLS.")]
    public async Task The_first_read_and_the_first_write_name_the_same_cause(string received, string cause)
    {
        await using var stream = new HandshakeStream(
            new MemoryStream(Encoding.ASCII.GetBytes(received)), usesTls: false, hasCertificate: false);

        var read = await Assert.ThrowsAsync<IOException>(() => stream.ReadAsync(new byte[16]).AsTask());
        var write = await Assert.ThrowsAsync<IOException>(() => stream.WriteAsync(new byte[1]).AsTask());

        Assert.Contains(cause, read.Message, StringComparison.Ordinal);
        Assert.Equal(read.Message, write.Message);
    }
}
