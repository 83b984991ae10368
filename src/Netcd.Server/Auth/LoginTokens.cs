using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Server.Auth;

/// <summary>
/// Tokens for clients that show their password once: a token is the password itself, sealed with the hash that is stored of it. So every
/// member can open it, nobody else can, and it ends with that password and with its user. Thread-safe.
/// </summary>
/// <remarks>The password in a token is verified like any other, so a stolen hash alone lets nobody in.</remarks>
public sealed class LoginTokens(AuthRecords records, TimeProvider time, TimeSpan ttl)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    private const int LengthAt = PasswordHash.KeyBytesMax; // Always as long, so that a token does not tell how long the password is.
    private const int TimeAt = LengthAt + 1;
    private const int TextBytes = TimeAt + sizeof(long);
    private const int SealedBytes = NonceBytes + TagBytes + TextBytes;

    /// <summary>Makes one for a user whose password was verified just now.</summary>
    public string Make(AuthUser user, ReadOnlySpan<byte> password)
    {
        ArgumentNullException.ThrowIfNull(user);
        password = password[..Math.Min(password.Length, PasswordHash.KeyBytesMax)];
        var text = GC.AllocateArray<byte>(TextBytes, pinned: true);
        password.CopyTo(text);
        text[LengthAt] = (byte)password.Length;
        BinaryPrimitives.WriteInt64BigEndian(text.AsSpan(TimeAt), time.GetUtcNow().ToUnixTimeSeconds());

        byte[] token = [.. new byte[SealedBytes], .. Encoding.UTF8.GetBytes(user.Name)];
        var (nonce, tag, sealedText) = PartsOf(token);
        RandomNumberGenerator.Fill(nonce.Span);
        using var cipher = CipherOf(user);
        cipher.Encrypt(nonce.Span, text, sealedText.Span, tag.Span);
        CryptographicOperations.ZeroMemory(text);
        return Base64Url.EncodeToString(token);
    }

    /// <summary>Finds out whose token it is, and the password, which the caller wipes.</summary>
    /// <returns>Null if it is none, or none any more.</returns>
    public (byte[] Name, Memory<byte> Password)? Open(ReadOnlySpan<byte> text)
    {
        var token = new byte[text.Length];
        if (Base64Url.DecodeFromUtf8(text, token, out _, out var length) != OperationStatus.Done || length < SealedBytes)
        {
            return null;
        }

        var name = token[SealedBytes..length];
        if (records.FindUser(name) is not { } record || Unseal(token, record.User) is not { } opened)
        {
            return null;
        }

        if (time.GetUtcNow() - DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64BigEndian(opened.AsSpan(TimeAt))) > ttl)
        {
            CryptographicOperations.ZeroMemory(opened);
            return null;
        }

        return (name, opened.AsMemory(0, opened[LengthAt]));
    }

    private static byte[]? Unseal(byte[] token, AuthUser user)
    {
        var text = GC.AllocateArray<byte>(TextBytes, pinned: true);
        var (nonce, tag, sealedText) = PartsOf(token);
        using var cipher = CipherOf(user);
        try
        {
            cipher.Decrypt(nonce.Span, sealedText.Span, tag.Span, text);
            return text;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null; // It was made with another hash, or by somebody else.
        }
    }

    private static (Memory<byte> Nonce, Memory<byte> Tag, Memory<byte> Text) PartsOf(byte[] token) => (
        token.AsMemory(0, NonceBytes), token.AsMemory(NonceBytes, TagBytes), token.AsMemory(NonceBytes + TagBytes, TextBytes));

    private static AesGcm CipherOf(AuthUser user) => new(SHA256.HashData(Encoding.UTF8.GetBytes(user.PasswordHash)), TagBytes);
}
