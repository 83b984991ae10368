using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Netcd.TestKit.Network;

/// <summary>Serves SRV and PTR queries on a loopback UDP port (RFC 1035, RFC 2782).</summary>
public sealed class FakeDnsServer : IDisposable
{
    private const int HeaderBytes = 12;
    private const ushort PtrType = 12;
    private const ushort SrvType = 33;

    private readonly UdpClient _socket = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly Dictionary<string, (string Host, ushort Port)[]> _records;

    public FakeDnsServer(Dictionary<string, (string Host, ushort Port)[]> records)
    {
        _records = records;
        _ = ServeAsync();
    }

    /// <summary>The SRV priority of each host that has another than 0.</summary>
    public Dictionary<string, ushort> Priorities { get; } = [];

    /// <summary>Whether it responds to every query with SERVFAIL.</summary>
    public bool Fails { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Returns a resolver that asks only this server.</summary>
    public DnsResolver CreateResolver() => new(new DnsResolverOptions { Servers = { (IPEndPoint)_socket.Client.LocalEndPoint! } });

    public void Dispose() => _socket.Dispose();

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
        catch (ObjectDisposedException)
        {
            // The test is over.
        }
    }

    private byte[] BuildResponse(byte[] request)
    {
        var (name, end) = ReadName(request);
        var records = Fails ? null : _records.GetValueOrDefault(name);
        using var response = new MemoryStream();
        response.Write(request.AsSpan(0, 2));
        Write(response, (ushort)(Fails ? 0x8582 : records is null ? 0x8583 : 0x8580)); // SERVFAIL, NXDOMAIN or NOERROR.
        Write(response, 1, (ushort)(records?.Length ?? 0), 0, 0);
        response.Write(request.AsSpan(HeaderBytes, end + 4 - HeaderBytes));
        foreach (var (host, port) in records ?? [])
        {
            byte[] target =
                [.. host.Split('.').SelectMany(label => new[] { (byte)label.Length }.Concat(Encoding.ASCII.GetBytes(label))), 0];
            if (BinaryPrimitives.ReadUInt16BigEndian(request.AsSpan(end)) == PtrType)
            {
                Write(response, 0xC00C, PtrType, 1, 0, 60, (ushort)target.Length);
            }
            else
            {
                Write(response, 0xC00C, SrvType, 1, 0, 60, (ushort)(6 + target.Length), Priorities.GetValueOrDefault(host), 0, port);
            }

            response.Write(target);
        }

        return response.ToArray();
    }

    private static (string Name, int End) ReadName(byte[] request)
    {
        var labels = new List<string>();
        var position = HeaderBytes;
        for (; request[position] > 0; position += request[position] + 1)
        {
            labels.Add(Encoding.ASCII.GetString(request, position + 1, request[position]));
        }

        return (string.Join('.', labels), position + 1);
    }

    private static void Write(MemoryStream output, params ReadOnlySpan<ushort> numbers)
    {
        Span<byte> bytes = stackalloc byte[2];
        foreach (var number in numbers)
        {
            BinaryPrimitives.WriteUInt16BigEndian(bytes, number);
            output.Write(bytes);
        }
    }
}
