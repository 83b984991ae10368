using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Server.Auth;

/// <summary>
/// Auth tokens for clients that send their password once. A token is the password, encrypted with a key derived from its stored hash.
/// Every member can decrypt it, no one else can, and it becomes invalid when the password changes or the user is deleted. Thread-safe.
/// </summary>
/// <remarks>The password in a token is verified like any other, so a stolen hash alone grants no access.</remarks>
public sealed class LoginTokens(AuthRecords records, TimeProvider time, TimeSpan ttl)
{
    private const int NonceBytes = 12;
    private const int TagBytes = 16;
    // The password is padded to a fixed size, so a token does not reveal its length.
    private const int LengthOffset = PasswordHash.KeyBytesMax;
    private const int TimeOffset = LengthOffset + 1;
    private const int PlaintextBytes = TimeOffset + sizeof(long);
    private const int SealedBytes = NonceBytes + TagBytes + PlaintextBytes;

    /// <summary>Issues a token for a user whose password was just verified.</summary>
    public string Issue(AuthUser user, ReadOnlySpan<byte> password)
    {
        ArgumentNullException.ThrowIfNull(user);
        password = password[..Math.Min(password.Length, PasswordHash.KeyBytesMax)];
        var plaintext = GC.AllocateArray<byte>(PlaintextBytes, pinned: true);
        password.CopyTo(plaintext);
        plaintext[LengthOffset] = (byte)password.Length;
        BinaryPrimitives.WriteInt64BigEndian(plaintext.AsSpan(TimeOffset), time.GetUtcNow().ToUnixTimeSeconds());

        byte[] token = [.. new byte[SealedBytes], .. Encoding.UTF8.GetBytes(user.Name)];
        var (nonce, tag, ciphertext) = Split(token);
        RandomNumberGenerator.Fill(nonce.Span);
        using var cipher = CreateCipher(user);
        cipher.Encrypt(nonce.Span, plaintext, ciphertext.Span, tag.Span);
        CryptographicOperations.ZeroMemory(plaintext);
        return Base64Url.EncodeToString(token);
    }

    /// <summary>Decrypts a token into its user name and password. The caller must zero the password.</summary>
    /// <returns>Null if the token is invalid or expired.</returns>
    public (byte[] Name, Memory<byte> Password)? Decrypt(ReadOnlySpan<byte> text)
    {
        var token = new byte[text.Length];
        if (Base64Url.DecodeFromUtf8(text, token, out _, out var length) != OperationStatus.Done || length < SealedBytes)
        {
            return null;
        }

        var name = token[SealedBytes..length];
        if (records.FindUser(name) is not { } record || Unseal(token, record.User) is not { } plaintext)
        {
            return null;
        }

        if (time.GetUtcNow() - DateTimeOffset.FromUnixTimeSeconds(BinaryPrimitives.ReadInt64BigEndian(plaintext.AsSpan(TimeOffset))) > ttl)
        {
            CryptographicOperations.ZeroMemory(plaintext);
            return null;
        }

        return (name, plaintext.AsMemory(0, plaintext[LengthOffset]));
    }

    private static byte[]? Unseal(byte[] token, AuthUser user)
    {
        var plaintext = GC.AllocateArray<byte>(PlaintextBytes, pinned: true);
        var (nonce, tag, ciphertext) = Split(token);
        using var cipher = CreateCipher(user);
        try
        {
            cipher.Decrypt(nonce.Span, ciphertext.Span, tag.Span, plaintext);
            return plaintext;
        }
        catch (AuthenticationTagMismatchException)
        {
            return null; // It was issued under another hash, or is forged.
        }
    }

    private static (Memory<byte> Nonce, Memory<byte> Tag, Memory<byte> Text) Split(byte[] token) => (
        token.AsMemory(0, NonceBytes), token.AsMemory(NonceBytes, TagBytes), token.AsMemory(NonceBytes + TagBytes, PlaintextBytes));

    private static AesGcm CreateCipher(AuthUser user) => new(SHA256.HashData(Encoding.UTF8.GetBytes(user.PasswordHash)), TagBytes);
}
