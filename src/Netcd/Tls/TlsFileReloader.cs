using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Host.Tls;
using Netcd.SharedSource.X509;
using Netcd.Srv;

namespace Netcd.Tls;

/// <summary>The TLS files of one kind of listener, reloaded when they change. Thread-safe.</summary>
/// <remarks>
/// A renewal writes several files one after another. While they are inconsistent or unreadable, the old content stays in use until the
/// next change. Valid certificates also stay while the new ones are early or expired.
/// </remarks>
internal sealed class TlsFileReloader : ITlsSource
{
    private const int HashedBytesMax = 64 << 10;

    private readonly TlsSettings _settings;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Lock _gate = new();
    private readonly string[] _files;
    private volatile LastRead _last;

    /// <exception cref="TlsFileException">One of the files cannot be used.</exception>
    public TlsFileReloader(TlsSettings settings, TimeProvider time, ILogger logger)
    {
        (_settings, _time, _logger) = (settings, time, logger);
        Policy = settings.ToPolicy();
        _files = [.. FilesOf(settings)];
        var now = time.GetUtcNow();
        var stamps = ReadStamps();
        var loaded = settings.HasFiles ? TlsLoader.Load(settings, now) : NoFiles(); // Startup loads no library that it does not need.
        _last = new LastRead(loaded, loaded, stamps, now);
        LogDateProblems();

        static LoadedTls NoFiles() => new(new TlsMaterial(Own: null, Authorities: [], Revoked: null), Files: [], Dates: []);
    }

    public TlsSettings Settings => _settings;

    public TlsPolicy Policy { get; }

    /// <summary>The current content of the files, or the last valid one.</summary>
    public TlsMaterial Current
    {
        get
        {
            if (!_last.IsCurrent(ReadStamps(), _time.GetUtcNow()))
            {
                lock (_gate) // Other handshakes wait for the new content.
                {
                    Reload();
                }
            }

            return _last.InUse.Material;
        }
    }

    /// <summary>The files in use that have expired or are not yet valid, each with advice.</summary>
    public IEnumerable<string> DateProblems => _last.InUse.FindDateProblems(_time.GetUtcNow());

    public string[] ListHostNames(IPAddress address) => ReverseLookup.ListNames(address);

    private void Reload()
    {
        var last = _last;
        var (stamps, now) = (ReadStamps(), _time.GetUtcNow());
        if (last.IsCurrent(stamps, now))
        {
            return; // Another thread has reloaded.
        }

        try
        {
            var loaded = TlsLoader.Load(_settings, now);
            if (loaded.FindDateProblems(now).FirstOrDefault() is { } problem && !DateProblems.Any())
            {
                // A revocation, and the removal of a CA, must not wait for it.
                var (old, next) = (last.InUse.Material, loaded.Material);
                var hasValidCa = next.Authorities.Any(ca => CertificateChecks.FindValidityProblem(ca, now) is null);
                var kept = old with { Revoked = next.Revoked, Authorities = hasValidCa ? next.Authorities : old.Authorities };
                _last = new LastRead(last.InUse with { Material = kept }, loaded, stamps, now);
                HostLog.CertificatesKept(_logger, problem);
                return;
            }

            _last = new LastRead(loaded, loaded, stamps, now);
            if (!ReferenceEquals(last.InUse, last.Newest) || !stamps.AsSpan().SequenceEqual(last.Stamps))
            {
                HostLog.CertificatesReloaded(_logger, _settings.IsForPeers ? "peers" : "clients");
            }
        }
        catch (TlsFileException failure)
        {
            _last = last with { Stamps = stamps, At = now };
            HostLog.CertificatesKept(_logger, failure.Message);
        }

        LogDateProblems();
    }

    private void LogDateProblems()
    {
        foreach (var problem in DateProblems)
        {
            HostLog.CertificateOutOfDate(_logger, problem);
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

    private sealed record LastRead(LoadedTls InUse, LoadedTls Newest, (long Ticks, long Bytes, ulong Hash)[] Stamps, DateTimeOffset At)
    {
        /// <summary>Whether no file has changed, and the clock has passed no certificate's date in either direction.</summary>
        public bool IsCurrent((long, long, ulong)[] stamps, DateTimeOffset now) =>
            stamps.AsSpan().SequenceEqual(Stamps)
            && InUse.Dates.Concat(Newest.Dates).All(date => date.CompareTo(now) == date.CompareTo(At));
    }
}
