using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Text;
using static Netcd.TestKit.Fuzzing.ProtoMutation;

namespace Netcd.EndToEnd.Tests.Clients;

/// <summary>
/// Sends valid gRPC writes in encodings that no generated client produces: fields that are empty, default, repeated, unknown, padded or
/// out of order. Its keys are under <see cref="Prefix"/>.
/// </summary>
internal sealed class OddClient(Random random, SslClientAuthenticationOptions? tls = null) : IDisposable
{
    public const string Prefix = "/odd/";

    private const int KeyCount = 8;
    private const ulong FirstLease = 900;

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, SslOptions = tls ?? new() });

    /// <summary>Sends one random request for keys or leases, and returns its gRPC status.</summary>
    public Task<int> WriteAsync(string clientUrl, string? token, CancellationToken cancellationToken)
    {
        var (method, message) = random.Next(12) switch
        {
            < 4 => ("KV/Put", Put()),
            < 6 => ("KV/DeleteRange", Delete()),
            < 10 => ("KV/Txn", Txn(depth: 0)),
            10 => ("Lease/LeaseGrant", Message(Integer(1, 600), Integer(2, Lease()))),
            _ => ("Lease/LeaseRevoke", Message(Integer(1, Lease()))),
        };
        return CallAsync(clientUrl, method, message, token, cancellationToken);
    }

    /// <summary>Sends one random change of the role <c>odd</c>, and returns its gRPC status.</summary>
    public Task<int> ChangeRoleAsync(string clientUrl, string? token, CancellationToken cancellationToken)
    {
        // A key has one end: with several, etcd's result depends on the unstable sort of the Go release that built it.
        var (role, key) = (Text(1, "odd"), Key());
        var end = key[^1] % 2 == 0 ? "" : $"{Prefix}{KeyCount}";
        var (method, message) = random.Next(6) switch
        {
            0 => ("Auth/RoleAdd", Message(role)),
            < 4 => ("Auth/RoleGrantPermission", Message(role, Bytes(2, Message(Integer(1, Below(3)), Text(2, key), Text(3, end))))),
            _ => ("Auth/RoleRevokePermission", Message(role, Text(2, key), Text(3, end))),
        };
        return CallAsync(clientUrl, method, message, token, cancellationToken);
    }

    public void Dispose() => _http.Dispose();

    private async Task<int> CallAsync(string clientUrl, string method, byte[] message, string? token, CancellationToken cancellationToken)
    {
        byte[] frame = [0, 0, 0, 0, 0, .. message];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        using var request = new HttpRequestMessage(HttpMethod.Post, $"{clientUrl}/etcdserverpb.{method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = new ByteArrayContent(frame) { Headers = { { "Content-Type", "application/grpc" } } },
        };
        if (token is not null)
        {
            request.Headers.Add("token", token);
        }

        using var response = await _http.SendAsync(request, cancellationToken);
        var status = response.Headers.Concat(response.TrailingHeaders).FirstOrDefault(static header => header.Key == "grpc-status").Value;
        return int.TryParse(status?.First(), out var code) ? code : throw new HttpRequestException($"{method} has no status.");
    }

    private byte[] Put() => Message(
        Text(1, Key()), Text(2, random.Next(3) == 0 ? "" : $"{Below(3)}"), Integer(3, random.Next(8) == 0 ? Lease() : 0),
        Integer(4, Below(2)), Integer(5, 0), Integer(6, 0));

    private byte[] Delete() => Message(Text(1, Key()), Text(2, End()), Integer(3, Below(2)));

    private byte[] Range() =>
        Message(Text(1, Key()), Text(2, End()), Integer(3, Below(2)), Integer(4, 0), Integer(5, 0), Integer(9, Below(2)));

    private byte[] Txn(int depth) => Message(
    [
        .. Enumerable.Range(0, random.Next(3)).Select(_ => Bytes(1, Compare())),
        .. Enumerable.Range(0, random.Next(4)).Select(_ => Bytes(random.Next(2, 4), Operation(depth))),
    ]);

    /// <summary>Has none, one or several operands, of any target. In a oneof, the last one counts.</summary>
    private byte[] Compare() => Message(
    [
        Integer(1, Below(4)), Integer(2, Below(5)), Text(3, Key()), Text(64, End()),
        .. Enumerable.Range(0, random.Next(3)).Select(_ => random.Next(4, 9) is var field && field == 7
            ? Text(field, $"{Below(3)}")
            : Integer(field, Below(3))),
    ]);

    private byte[] Operation(int depth) => Message(
    [
        .. Enumerable.Range(0, random.Next(8) == 0 ? 2 : 1).Select(_ => random.Next(depth < 2 ? 6 : 5) switch
        {
            0 => Bytes(1, Range()),
            < 4 => Bytes(2, Put()),
            4 => Bytes(3, Delete()),
            _ => Bytes(4, Txn(depth + 1)),
        }),
    ]);

    /// <summary>Shuffles the fields, and sometimes adds an unknown one.</summary>
    private byte[] Message(params byte[][] fields)
    {
        byte[][] all = random.Next(4) == 0 ? [.. fields, random.Next(2) == 0 ? Number(77, Below(9)) : Bytes(78, [])] : fields;
        random.Shuffle(all);
        return [.. all.SelectMany(static field => field)];
    }

    /// <summary>Writes an empty text more often than not, and sometimes another text before it, which does not count.</summary>
    private byte[] Text(int field, string text) => text.Length == 0 && random.Next(4) == 0
        ? []
        : [.. random.Next(6) == 0 ? Bytes(field, "\0"u8) : [], .. Bytes(field, Encoding.UTF8.GetBytes(text))];

    private byte[] Integer(int field, ulong value) => random.Next(6) switch
    {
        0 => [.. Number(field, value + 1), .. Number(field, value)],
        1 when Number(field, value) is [.. var head, var last] => [.. head, (byte)(last | 0x80), 0],
        2 when value == 0 => [],
        _ => Number(field, value),
    };

    private string Key() => $"{Prefix}{Below(KeyCount)}";

    private string End() => random.Next(5) == 0 ? $"{Prefix}{KeyCount}" : "";

    private ulong Lease() => FirstLease + Below(3);

    private ulong Below(int limit) => (ulong)random.Next(limit);
}
