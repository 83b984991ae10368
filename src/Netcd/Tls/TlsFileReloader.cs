using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Host.Tls;
using Netcd.Srv;

namespace Netcd.Tls;

/// <summary>The TLS files of one kind of listener, reloaded when they change. Thread-safe.</summary>
/// <remarks>
/// A renewal writes several files one after another. While they are inconsistent or unreadable, the old content stays in use until the
/// next change.
/// </remarks>
internal sealed class TlsFileReloader : ITlsSource
{
    private const int HashedBytesMax = 64 << 10;

    private readonly TlsSettings _settings;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly string[] _files;
    private volatile (long Ticks, long Bytes, ulong Hash)[] _stamps;
    private volatile TlsMaterial? _current;

    /// <exception cref="TlsFileException">One of the files cannot be used.</exception>
    public TlsFileReloader(TlsSettings settings, TimeProvider time, ILogger logger)
    {
        (_settings, _time, _logger) = (settings, time, logger);
        Policy = settings.ToPolicy();
        _files = [.. FilesOf(settings)];
        _stamps = ReadStamps();
        if (settings.HasFiles) // Otherwise startup would load libraries that it does not need.
        {
            _current = TlsLoader.Load(settings, time.GetUtcNow());
        }
    }

    public TlsSettings Settings => _settings;

    public TlsPolicy Policy { get; }

    /// <summary>The current content of the files, or the last valid one.</summary>
    public TlsMaterial Current
    {
        get
        {
            if (!ReadStamps().AsSpan().SequenceEqual(_stamps))
            {
                lock (_gate)
                {
                    var stamps = ReadStamps(); // Check again: another thread may have reloaded.
                    if (!stamps.AsSpan().SequenceEqual(_stamps))
                    {
                        Reload();
                        _stamps = stamps; // Only now, so that other handshakes wait for the new content.
                    }
                }
            }

            return _current ??= TlsLoader.Load(_settings, _time.GetUtcNow());
        }
    }

    public string[] ListHostNames(IPAddress address) => ReverseLookup.ListNames(address);

    private void Reload()
    {
        try
        {
            _current = TlsLoader.Load(_settings, _time.GetUtcNow());
            HostLog.CertificatesReloaded(_logger, _settings.IsForPeers ? "peers" : "clients");
        }
        catch (TlsFileException failure)
        {
            HostLog.CertificatesKept(_logger, failure.Message);
        }
    }

    private static IEnumerable<string> FilesOf(TlsSettings settings)
    {
        var (certFile, keyFile) = settings.UsesAutoTls
            ? AutoCertificate.FilesOf(settings)
            : (settings.CertFile, settings.KeyFile);
        return new[] { certFile, keyFile, settings.ClientCertFile, settings.ClientKeyFile, settings.CrlFile }.Concat(settings.CaFiles)
            .Where(file => file.Length > 0);
    }

    private (long Ticks, long Bytes, ulong Hash)[] ReadStamps() => Array.ConvertAll(_files, StampOf);

    /// <summary>Returns a change stamp of the file, following symbolic links, which is how secrets are often mounted and renewed.</summary>
    /// <remarks>
    /// Small files are also hashed, because two certificates may have the same length and, if copied with their timestamps, the same
    /// time.
    /// </remarks>
    private static (long Ticks, long Bytes, ulong Hash) StampOf(string file)
    {
        if (TlsFile.WasPipe(file))
        {
            return default;
        }

        try
        {
            using var handle = File.OpenHandle(file, share: TlsFile.ShareMode);
            var length = RandomAccess.GetLength(handle);
            var hash = 0UL;
            if (length <= HashedBytesMax)
            {
                var bytes = new byte[length];
                var read = RandomAccess.Read(handle, bytes, fileOffset: 0);
                hash = BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(bytes.AsSpan(0, read)));
            }

            return (File.GetLastWriteTimeUtc(handle).Ticks, length, hash);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return (0, -1, 0);
        }
    }
}
