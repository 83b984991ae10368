using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using DnsClient;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>A local DNS server that serves the given SRV records (RFC 1035 §4, RFC 2782).</summary>
internal sealed class NameServer : IDisposable
{
    private const int HeaderLength = 12;
    private const ushort SrvRecordType = 33;

    private readonly UdpClient _socket = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly Dictionary<string, (ushort Priority, ushort Port, string Target)[]> _records;
    private readonly Task _serving;

    public NameServer(Dictionary<string, (ushort Priority, ushort Port, string Target)[]> records)
    {
        _records = records;
        _serving = ServeAsync();
    }

    /// <summary>Creates a resolver that queries only this server.</summary>
    public ILookupClient Resolver() => new LookupClient(
        new LookupClientOptions((IPEndPoint)_socket.Client.LocalEndPoint!) { Timeout = TimeSpan.FromSeconds(30), UseCache = false });

    public void Dispose()
    {
        _socket.Dispose();
        _serving.Wait();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
            {
                var request = await _socket.ReceiveAsync();
                await _socket.SendAsync(BuildResponse(request.Buffer), request.RemoteEndPoint);
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
        }
    }

    private byte[] BuildResponse(byte[] request)
    {
        var (labels, offset) = (new List<string>(), HeaderLength);
        while (request[offset] is > 0 and var length)
        {
            labels.Add(Encoding.ASCII.GetString(request, offset + 1, length));
            offset += length + 1;
        }

        var questionSection = request[HeaderLength..(offset + 5)]; // The name, its terminator, the type and the class.
        var records = _records.GetValueOrDefault(string.Join('.', labels).ToLowerInvariant(), []);
        var response = new List<byte>(request[..2]);
        response.AddRange([0x84, (byte)(records.Length > 0 ? 0 : 3), 0, 1, 0, (byte)records.Length, 0, 0, 0, 0]); // RCODE 3: no such name.
        response.AddRange(questionSection);
        foreach (var (priority, port, target) in records)
        {
            byte[] name = [.. target.Split('.').SelectMany(label => Encoding.ASCII.GetBytes(label).Prepend((byte)label.Length)), 0];
            response.AddRange([0xc0, HeaderLength]); // A pointer to the name in the question.
            response.AddRange([.. BigEndian16(SrvRecordType), .. BigEndian16(1), 0, 0, 0, 60, .. BigEndian16((ushort)(6 + name.Length))]);
            response.AddRange([.. BigEndian16(priority), 0, 0, .. BigEndian16(port), .. name]);
        }

        return [.. response];
    }

    private static byte[] BigEndian16(ushort number)
    {
        var bytes = new byte[2];
        BinaryPrimitives.WriteUInt16BigEndian(bytes, number);
        return bytes;
    }
}
