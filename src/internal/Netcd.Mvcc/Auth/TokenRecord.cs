using System.Security.Cryptography;
using Netcd.Wire;

namespace Netcd.Mvcc.Auth;

/// <summary>What all members know of a simple token. It holds digests only, so it lets nobody in.</summary>
/// <param name="Digest">The SHA-256 of the token's random letters, in hex.</param>
/// <param name="User">The user's name. Empty in a renewal, which only moves the expiry of a known token.</param>
/// <param name="PasswordDigest">The SHA-256 of the user's password hash at the login, in hex. A new password ends the token.</param>
/// <param name="ProposedAtMs">The cluster's time at the proposal, in Unix milliseconds.</param>
/// <param name="ExpiresAtMs">The end of the token unless it is renewed.</param>
public sealed record TokenRecord(string Digest, string User, string PasswordDigest, long ProposedAtMs, long ExpiresAtMs)
{
    private const int RecordField = 100; // netcd's addition to etcd's InternalAuthenticateRequest, which etcd skips.

    /// <summary>Returns the SHA-256 of a text, in hex.</summary>
    public static string DigestOf(string text) => Convert.ToHexString(SHA256.HashData(AuthName.Encode(text)));

    /// <summary>Encodes the body of an Authenticate entry.</summary>
    /// <param name="letters">The token for an etcd that applies the entry. Null if etcd must ignore the entry.</param>
    public byte[] EncodeEntry(string? letters) => V3AuthCodec.Message(writer =>
    {
        if (letters is not null)
        {
            writer.Bytes(field: 1, AuthName.Encode(User));
            writer.Bytes(field: 3, AuthName.Encode(letters));
        }

        writer.Bytes(RecordField, Encode());
    });

    /// <summary>Decodes the body of an Authenticate entry. Returns null for a login at an etcd.</summary>
    internal static TokenRecord? DecodeEntry(ReadOnlySpan<byte> body)
    {
        var reader = new ProtoReader(body);
        while (reader.Next())
        {
            if (reader.Field == RecordField)
            {
                return Decode(reader.Bytes());
            }

            reader.Skip();
        }

        return null;
    }

    /// <summary>Decodes the Authenticate entry of an etcd. Returns null if it has no simple token.</summary>
    internal static (string User, string TokenPrefix)? DecodeEtcdLogin(ReadOnlySpan<byte> body)
    {
        var (user, letters) = ("", "");
        var reader = new ProtoReader(body);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    user = AuthName.Decode(reader.Bytes());
                    break;
                case 3:
                    letters = AuthName.Decode(reader.Bytes());
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return letters.Length == 0 ? null : (user, letters);
    }

    internal byte[] Encode() => V3AuthCodec.Message(writer =>
    {
        writer.Bytes(field: 1, Convert.FromHexString(Digest));
        writer.Bytes(field: 2, AuthName.Encode(User));
        writer.Bytes(field: 3, Convert.FromHexString(PasswordDigest));
        writer.Varint(field: 4, (ulong)ProposedAtMs);
        writer.Varint(field: 5, (ulong)ExpiresAtMs);
    });

    internal static TokenRecord Decode(ReadOnlySpan<byte> data)
    {
        var (digest, user, passwordDigest, proposedAtMs, expiresAtMs) = ("", "", "", 0L, 0L);
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            switch (reader.Field)
            {
                case 1:
                    digest = Convert.ToHexString(reader.Bytes());
                    break;
                case 2:
                    user = AuthName.Decode(reader.Bytes());
                    break;
                case 3:
                    passwordDigest = Convert.ToHexString(reader.Bytes());
                    break;
                case 4:
                    proposedAtMs = (long)reader.Varint();
                    break;
                case 5:
                    expiresAtMs = (long)reader.Varint();
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return digest.Length == 64
            ? new(digest, user, passwordDigest, proposedAtMs, expiresAtMs)
            : throw new WireFormatException("a token has no digest");
    }
}
