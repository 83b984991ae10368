using System.Text;
using Netcd.LoadTest.Clients;

namespace Netcd.LoadTest.Http;

/// <summary>A prebuilt v2 request. Only the digits of the key and the TTL are patched before each send.</summary>
/// <remarks>Belongs to one connection. Each directory holds 1,000 keys: <c>/v2/keys/PREFIX/d012/k0012345</c>.</remarks>
internal sealed class V2RequestTemplate
{
    public const int KeysPerDirectory = 1000;

    private const string Host = "Host: 127.0.0.1\r\n";

    private readonly byte[] _bytes;
    private readonly int _directoryOffset;
    private readonly int _keyOffset;
    private readonly int _ttlOffset;

    private V2RequestTemplate(string text)
    {
        _bytes = Encoding.ASCII.GetBytes(text);
        _directoryOffset = OffsetAfter("/d", before: "0000/k0000000");
        _keyOffset = OffsetAfter("/d0000/k", before: "0000000");
        _ttlOffset = OffsetAfter("&ttl=", before: "0000");

        // Returns the offset of the digits to patch, or -1 if there are none.
        int OffsetAfter(string start, string before)
        {
            var found = text.IndexOf(start + before, StringComparison.Ordinal);
            return found < 0 ? -1 : found + start.Length;
        }
    }

    public static V2RequestTemplate Get(string prefix, string query) =>
        new($"GET /v2/keys/{prefix}/d0000/k0000000{query} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");

    public static V2RequestTemplate Put(string prefix, int valueBytes) => Put(prefix, new string('v', valueBytes), ttl: "");

    public static V2RequestTemplate PutWithTtl(string prefix, int valueBytes) =>
        Put(prefix, new string('v', valueBytes), ttl: "&ttl=0000");

    /// <summary>Creates a GET that is the same for every key.</summary>
    public static V2RequestTemplate FixedGet(string pathAndQuery) => new(Encoding.ASCII.GetString(BuildGet(pathAndQuery)));

    /// <summary>Returns this request with HTTP Basic credentials, given as <c>name:password</c>.</summary>
    public V2RequestTemplate WithBasicAuth(string credentials) => new(AddAuthorization(Encoding.ASCII.GetString(_bytes), credentials));

    /// <summary>Builds a PUT with a JSON body.</summary>
    public static byte[] PutJson(string path, string json) => Encoding.ASCII.GetBytes(
        $"PUT {path} HTTP/1.1\r\n{Host}Content-Type: application/json\r\nContent-Length: {json.Length}\r\n\r\n{json}");

    /// <summary>Builds a PUT with a JSON body and credentials, as for <see cref="WithBasicAuth"/>.</summary>
    public static byte[] PutJsonAs(string credentials, string path, string json) =>
        Encoding.ASCII.GetBytes(AddAuthorization(Encoding.ASCII.GetString(PutJson(path, json)), credentials));

    /// <summary>Builds a GET with no digits to patch.</summary>
    public static byte[] BuildGet(string pathAndQuery) =>
        Encoding.ASCII.GetBytes($"GET {pathAndQuery} HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n");

    /// <summary>Builds a PUT with no digits to patch.</summary>
    public static byte[] BuildPut(string key, string value) => Encoding.ASCII.GetBytes(
        $"PUT /v2/keys/{key} HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Type: application/x-www-form-urlencoded\r\n" +
        $"Content-Length: {"value=".Length + value.Length}\r\n\r\nvalue={value}");

    /// <summary>Returns the request bytes for a key.</summary>
    public ReadOnlySpan<byte> For(int key)
    {
        if (_keyOffset >= 0)
        {
            SetDigits(_directoryOffset, digitCount: 4, key / KeysPerDirectory);
            SetDigits(_keyOffset, digitCount: 7, key);
        }

        return _bytes;
    }

    /// <summary>Returns the request bytes for a key with a TTL.</summary>
    public ReadOnlySpan<byte> For(int key, int ttlSeconds)
    {
        SetDigits(_ttlOffset, digitCount: 4, ttlSeconds);
        return For(key);
    }

    private static string AddAuthorization(string request, string credentials) => request.Replace(
        Host, $"{Host}Authorization: Basic {Convert.ToBase64String(Encoding.ASCII.GetBytes(credentials))}\r\n", StringComparison.Ordinal);

    private static V2RequestTemplate Put(string prefix, string value, string ttl) =>
        new(Encoding.ASCII.GetString(BuildPut($"{prefix}/d0000/k0000000", value + ttl)));

    private void SetDigits(int offset, int digitCount, int number) => Digits.Write(_bytes.AsSpan(offset, digitCount), number);
}
