using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using Netcd.Api.V3.Auth;
using Netcd.Http.Requests;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Wire;

namespace Netcd.Fuzz.Targets;

/// <summary>JWTs, simple tokens and Basic credentials. The first byte of an input chooses the parser.</summary>
internal sealed class TokenTarget : IFuzzTarget
{
    private const string Letters = "abcdefghijklmnop";

    private readonly JwtKey[] _keys =
    [
        new("HS256", new byte[32]),
        new("ES256", ECDsa.Create(ECCurve.NamedCurves.nistP256), canSign: true),
        new("PS256", RSA.Create(keySizeInBits: 2048), canSign: true),
        new(publicKey: new byte[32], secret: new byte[32]),
    ];

    private enum Parser : byte
    {
        /// <summary>A token as a client sends it. The next byte chooses the key.</summary>
        Jwt,

        /// <summary>A header and claims, a line each. The target signs them, or no mutation would pass the signature.</summary>
        SignedJwt,
        SimpleToken,

        /// <summary>The log entry of a login, from which all members know a simple token.</summary>
        LoginEntry,
        Basic,
    }

    public IEnumerable<byte[]> Seeds =>
    [
        .. _keys.Select(static (key, number) =>
            Seed(Parser.Jwt, (char)number + new JwtTokens(key, TimeProvider.System)
                .Issue("root", passwordHash: "", authRevision: 3, TimeSpan.FromDays(9)))),
        Seed(Parser.SignedJwt, "{\"alg\":\"HS256\"}\n{\"exp\":9e9,\"nbf\":1,\"iat\":1.5,\"revision\":3,\"username\":\"r\\u00e9\"}"),
        Seed(Parser.SimpleToken, $"{Letters}.12"),
        [(byte)Parser.LoginEntry, .. new TokenRecord(TokenRecord.DigestOf(Letters), "root", "AB", 1, 9).EncodeEntry(Letters)],
        Seed(Parser.Basic, "Basic cm9vdDpwdw=="),
    ];

    public IEnumerable<string> Words =>
        ["\"alg\":", "\"none\"", "\"exp\":", "\"username\":", "null", "[]", "{}", "1e999", "-1", "\\ud800", "18446744073709551616", "=="];

    public void Run(byte[] input)
    {
        if (input is not [var parser, .. var rest])
        {
            return;
        }

        var text = Encoding.Latin1.GetString(rest);
        switch ((Parser)(parser % ((int)Parser.Basic + 1)))
        {
            case Parser.Jwt when rest is [var key, ..]:
                new JwtTokens(_keys[key % _keys.Length], TimeProvider.System).Verify(text[1..]);
                break;
            case Parser.SignedJwt:
                new JwtTokens(_keys[0], TimeProvider.System).Verify(Sign(text));
                break;
            case Parser.SimpleToken when SimpleTokens.TryParse(text, out var letters, out _):
                TokenRecord.DigestOf(letters);
                break;
            case Parser.LoginEntry when V3CommandCodec.DecodeBody(EntryKind.Authenticate, rest) is V3Command.Login { Token: { } record }:
                TokenTable.Empty.Apply(record).Apply(record with { User = "" });
                break;
            case Parser.Basic:
                BasicCredentials.TryRead(rest, rest, out _, out _);
                break;
        }
    }

    private static byte[] Seed(Parser parser, string text) => [(byte)parser, .. Encoding.Latin1.GetBytes(text)];

    private string Sign(string lines)
    {
        var parts = lines.Split('\n', count: 2).Select(static line => Base64Url.EncodeToString(Encoding.Latin1.GetBytes(line)));
        var signed = string.Join('.', parts);
        return $"{signed}.{Base64Url.EncodeToString(_keys[0].Sign(Encoding.ASCII.GetBytes(signed)))}";
    }
}
