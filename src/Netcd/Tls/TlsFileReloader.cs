using System.Net;
using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Host.Tls;
using Netcd.Srv;

namespace Netcd.Tls;

/// <summary>The TLS files of one kind of listener, reloaded when they change. Thread-safe.</summary>
/// <remarks>
/// A renewal writes several files one after another. While a key pair, a CA file or the CRL is unusable, its old content stays in use until
/// the next change, and the others are reloaded without it. Valid certificates also stay while the new ones are early or expired.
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
        _last = new LastRead(loaded, stamps, now);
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

        var loaded = TlsLoader.Reload(_settings, last.InUse, now);
        _last = new LastRead(loaded, stamps, now);
        var changed = _files.Where((_, at) => stamps[at] != last.Stamps[at]).ToList();
        foreach (var (file, problem) in loaded.Kept)
        {
            changed.RemoveAll(other => other == file);
            HostLog.CertificatesKept(_logger, problem);
        }

        if (loaded.Kept.Count > 0)
        {
            foreach (var file in changed.Intersect([.. _settings.CaFiles, _settings.CrlFile]))
            {
                HostLog.TlsFileReloaded(_logger, file);
            }
        }
        else if (changed.Count > 0 || last.InUse.Kept.Count > 0)
        {
            HostLog.CertificatesReloaded(_logger, _settings.IsForPeers ? "peers" : "clients");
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

    private (long Ticks, long Bytes, int Hash)[] ReadStamps() => Array.ConvertAll(_files, StampOf);

    /// <summary>Returns a change stamp of the file, following symbolic links, which is how secrets are often mounted and renewed.</summary>
    /// <remarks>
    /// Small files are also hashed, because two certificates may have the same length and, if copied with their timestamps, the same
    /// time.
    /// </remarks>
    private static (long Ticks, long Bytes, int Hash) StampOf(string file)
    {
        if (TlsFile.WasPipe(file))
        {
            return default;
        }

        try
        {
            using var handle = File.OpenHandle(file, share: TlsFile.ShareMode);
            var length = RandomAccess.GetLength(handle);
            var hash = default(HashCode);
            if (length <= HashedBytesMax)
            {
                var bytes = new byte[length];
                var read = RandomAccess.Read(handle, bytes, fileOffset: 0);
                hash.AddBytes(bytes.AsSpan(0, read));
            }

            return (File.GetLastWriteTimeUtc(handle).Ticks, length, hash.ToHashCode());
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            return (0, -1, 0);
        }
    }

    private sealed record LastRead(LoadedTls InUse, (long Ticks, long Bytes, int Hash)[] Stamps, DateTimeOffset At)
    {
        /// <summary>Whether no file has changed, and the clock has passed no certificate's date in either direction.</summary>
        public bool IsCurrent((long, long, int)[] stamps, DateTimeOffset now) =>
            stamps.AsSpan().SequenceEqual(Stamps) && InUse.Dates.All(date => date.CompareTo(now) == date.CompareTo(At));
    }
}
