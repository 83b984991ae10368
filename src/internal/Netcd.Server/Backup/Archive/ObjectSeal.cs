using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using Netcd.Disk.Objects;

namespace Netcd.Server.Backup.Archive;

/// <summary>Compresses, encrypts and checksums the objects of an archive (docs/formats/archive.md). Thread-safe.</summary>
/// <param name="keys">The first seals, and each opens. None for no encryption.</param>
internal sealed class ObjectSeal(params byte[][] keys)
{
    private const int KeyBytes = 32;
    private const int KeysMax = 16;
    private const int TagBytes = 16;
    private const int NonceBytes = 12;
    private const int HeaderBytes = 44;
    private const int BrotliQuality = 1;
    private const int ZstandardQuality = 1;
    private const int WindowBits = 20;

    private static readonly Range KeyIdAt = 8..16;
    private static readonly Range SaltAt = 16..40;
    private static readonly Range LengthAt = 40..HeaderBytes;

    private readonly byte[][] _keyIds = keys.Length == 0
        ? [new byte[8]]
        : [.. keys.Select(static key => HMACSHA256.HashData(key, "netcd archive key ID"u8)[..8])];

    /// <summary>The ID of the key that seals; null without one.</summary>
    public string? KeyId => keys.Length == 0 ? null : Convert.ToHexStringLower(_keyIds[0]);

    private static ReadOnlySpan<byte> Magic => "netcdar"u8;

    /// <summary>Reads the current key, and after it those that it has replaced.</summary>
    /// <exception cref="IOException">The file cannot be read, or has no key.</exception>
    public static byte[][] ReadKeys(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var buffer = new char[8 * KeyBytes * KeysMax];
            var words = new string(buffer, 0, reader.ReadBlock(buffer)).Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
            return words.Length is > 0 and <= KeysMax && words.All(static word => word.Length == 2 * KeyBytes)
                ? [.. words.Select(Convert.FromHexString)]
                : throw new FormatException();
        }
        catch (FormatException)
        {
            throw new IOException($"--backup-key-file {path} must have 64 hexadecimal digits. Create it with: openssl rand -hex 32");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"--backup-key-file cannot be read: {failure.Message}", failure);
        }
    }

    /// <summary>Returns the size of an object's content, as its unchecked header gives it.</summary>
    public static int ReadContentBytes(byte[] stored) => stored.Length < HeaderBytes
        ? 0
        : Math.Clamp(BinaryPrimitives.ReadInt32LittleEndian(stored.AsSpan(LengthAt)), 0, IObjectStore.ObjectBytesMax);

    /// <summary>Whether an object's unchecked header says that it has no key.</summary>
    public static bool IsClear(byte[] stored) =>
        stored.Length >= HeaderBytes && stored.AsSpan().StartsWith(Magic) && !stored.AsSpan(KeyIdAt).ContainsAnyExcept((byte)0);

    /// <summary>Returns a seal that opens only what it would seal.</summary>
    public ObjectSeal WithoutOldKeys() => new([.. keys.Take(1)]);

    public ReadOnlyMemory<byte> Seal(string name, ReadOnlySpan<byte> content, ObjectEnvelope envelope)
    {
        if (content.Length > IObjectStore.ObjectBytesMax / 2)
        {
            throw new IOException($"{name} is too large for the backup: {content.Length} bytes.");
        }

        var isBrotli = envelope == ObjectEnvelope.Brotli;
        var room = isBrotli
            ? BrotliEncoder.GetMaxCompressedLength(content.Length)
            : (int)ZstandardEncoder.GetMaxCompressedLength(content.Length);
        var stored = GC.AllocateUninitializedArray<byte>(HeaderBytes + room + TagBytes + SHA256.HashSizeInBytes);
        var header = stored.AsSpan(0, HeaderBytes);
        Magic.CopyTo(header);
        header[Magic.Length] = (byte)envelope;
        _keyIds[0].CopyTo(header[KeyIdAt]);
        RandomNumberGenerator.Fill(header[SaltAt]);
        BinaryPrimitives.WriteInt32LittleEndian(header[LengthAt], content.Length);
        int bytes;
        var fits = isBrotli
            ? BrotliEncoder.TryCompress(content, stored.AsSpan(HeaderBytes, room), out bytes, BrotliQuality, WindowBits)
            : ZstandardEncoder.TryCompress(content, stored.AsSpan(HeaderBytes, room), out bytes, ZstandardQuality, WindowBits);
        var end = HeaderBytes + (fits ? bytes : throw new IOException($"{name} cannot be compressed."));
        if (keys is [var key, ..])
        {
            using var cipher = CipherOf(key, name, header);
            var body = stored.AsSpan(HeaderBytes, bytes);
            cipher.Encrypt(new byte[NonceBytes], body, body, stored.AsSpan(end, TagBytes), header);
            end += TagBytes;
        }

        ChecksumOf(name, stored.AsSpan(0, end)).CopyTo(stored, end);
        return stored.AsMemory(0, end + SHA256.HashSizeInBytes);
    }

    /// <summary>Returns the content of an object.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="stored">The object.</param>
    /// <param name="trustsTag">Whether a valid GCM tag saves the slow checksum. That then only tells damage from a forgery.</param>
    /// <exception cref="ArchiveException">It is damaged, or the key does not fit.</exception>
    public byte[] Open(string name, byte[] stored, bool trustsTag)
    {
        var end = stored.Length - SHA256.HashSizeInBytes;
        var checksLater = trustsTag && keys.Length > 0;
        if (end < HeaderBytes || (!checksLater && !IsIntact(name, stored)))
        {
            throw Damage(name);
        }

        try
        {
            return Unpack(name, stored, end);
        }
        catch (ArchiveException) when (checksLater && !IsIntact(name, stored))
        {
            throw Damage(name);
        }
    }

    private static ArchiveException Error(string name, string problem) => new($"The backup's object {name} {problem}.");

    private static ArchiveException Damage(string name) => Error(name, "is damaged: its checksum does not match");

    private static bool IsIntact(string name, ReadOnlySpan<byte> stored) =>
        stored[^SHA256.HashSizeInBytes..].SequenceEqual(ChecksumOf(name, stored[..^SHA256.HashSizeInBytes]));

    private static byte[] Decompress(string name, byte[] stored, ReadOnlySpan<byte> body)
    {
        var content = GC.AllocateUninitializedArray<byte>(ReadContentBytes(stored));
        int bytes;
        var isWhole = (ObjectEnvelope)stored[Magic.Length] == ObjectEnvelope.Brotli
            ? BrotliDecoder.TryDecompress(body, content, out bytes)
            : ZstandardDecoder.TryDecompress(body, content, out bytes);
        return isWhole && bytes == BinaryPrimitives.ReadInt32LittleEndian(stored.AsSpan(LengthAt))
            ? content
            : throw Error(name, "cannot be unpacked");
    }

    private byte[] Unpack(string name, byte[] stored, int end)
    {
        var header = stored.AsSpan(0, HeaderBytes);
        if (!header.StartsWith(Magic) || (ObjectEnvelope)header[Magic.Length] is not (ObjectEnvelope.Brotli or ObjectEnvelope.Zstandard))
        {
            throw Error(name, $"has format version {header[Magic.Length]}, which this program does not know. Upgrade it");
        }

        var position = Array.FindIndex(_keyIds, id => stored.AsSpan(KeyIdAt).SequenceEqual(id));
        if (position < 0)
        {
            var problem = keys.Length == 0 ? "is encrypted: give --backup-key-file"
                : header[KeyIdAt].ContainsAnyExcept((byte)0) ? "is intact, but has another key than that of --backup-key-file"
                : "is not encrypted, so the key cannot vouch for it. If you trust it, leave out --backup-key-file";
            throw new ArchiveException(Error(name, problem).Message) { HasOtherKey = true };
        }

        var body = stored.AsSpan(HeaderBytes..end);
        if (keys.Length == 0)
        {
            return Decompress(name, stored, body);
        }

        // Not in place: a failure erases the output, and the checksum may yet need the object.
        var buffer = ArrayPool<byte>.Shared.Rent(body.Length);
        try
        {
            using var cipher = CipherOf(keys[position], name, header);
            var clear = buffer.AsSpan(0, body.Length - TagBytes);
            cipher.Decrypt(new byte[NonceBytes], body[..^TagBytes], body[^TagBytes..], clear, header);
            return Decompress(name, stored, clear);
        }
        catch (Exception forged) when (forged is CryptographicException or ArgumentOutOfRangeException)
        {
            throw Error(name, "was changed by someone without the key");
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Each object has a key of its own, so the nonce may be constant. With the name in it, none can pose as another.</summary>
    private static AesGcm CipherOf(byte[] key, string name, ReadOnlySpan<byte> header) => new(
        HKDF.DeriveKey(HashAlgorithmName.SHA256, key, KeyBytes, header[SaltAt].ToArray(), Encoding.UTF8.GetBytes(name)), TagBytes);

    private static byte[] ChecksumOf(string name, ReadOnlySpan<byte> data)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(name));
        hash.AppendData(data);
        return hash.GetHashAndReset();
    }
}
