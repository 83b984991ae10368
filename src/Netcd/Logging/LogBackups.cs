using System.Globalization;
using System.IO.Compression;
using Netcd.Platform;

namespace Netcd.Logging;

/// <summary>The rotated files of one log, named as etcd names them: "etcd-2026-01-02T15-04-05.000.log", plus ".gz" if compressed.</summary>
internal sealed class LogBackups(string path, LogRotation rotation, TimeProvider time)
{
    private const string StampFormat = "yyyy-MM-dd'T'HH-mm-ss.fff";
    private const string Compressed = ".gz";

    private readonly string _directory = Path.GetDirectoryName(Path.GetFullPath(path)) ?? "/";
    private readonly string _prefix = Path.GetFileNameWithoutExtension(path) + "-";
    private readonly string _extension = Path.GetExtension(path);

    private DateTime Now => (rotation.UsesLocalTime ? time.GetLocalNow() : time.GetUtcNow()).DateTime;

    /// <summary>Returns an unused path for a new backup.</summary>
    public string NextPath()
    {
        for (var stamp = Now; ; stamp = stamp.AddMilliseconds(1))
        {
            var backup = Path.Combine(_directory, _prefix + stamp.ToString(StampFormat, CultureInfo.InvariantCulture) + _extension);
            if (!File.Exists(backup) && !File.Exists(backup + Compressed))
            {
                return backup;
            }
        }
    }

    /// <summary>Deletes the backups that are too many or too old, and compresses the others.</summary>
    public void Purge()
    {
        var newestFirst = Directory.GetFiles(_directory).GroupBy(StampOf).Where(static files => files.Key is not null)
            .OrderByDescending(static files => files.Key);
        foreach (var (position, files) in newestFirst.Index())
        {
            var isExpired = (rotation.BackupsMax > 0 && position >= rotation.BackupsMax)
                || (rotation.AgeDaysMax > 0 && (Now - files.Key)?.TotalDays > rotation.AgeDaysMax);
            foreach (var file in files)
            {
                if (isExpired)
                {
                    File.Delete(file);
                }
                else if (rotation.Compresses && !IsCompressed(file))
                {
                    Compress(file);
                }
            }
        }
    }

    /// <summary>Deletes the original last, so that the next purge repeats an interrupted compression.</summary>
    private static void Compress(string file)
    {
        using (var original = File.OpenRead(file))
        using (var gzip = new GZipStream(SystemFiles.Current.CreateLike(file + Compressed, file), CompressionLevel.Fastest))
        {
            original.CopyTo(gzip);
        }

        File.Delete(file);
    }

    /// <summary>Returns the time in a backup's name, or null for any other file.</summary>
    private DateTime? StampOf(string file)
    {
        var name = Path.GetFileName(IsCompressed(file) ? file[..^Compressed.Length] : file);
        return name.Length > _prefix.Length + _extension.Length
            && name.StartsWith(_prefix, StringComparison.Ordinal) && name.EndsWith(_extension, StringComparison.Ordinal)
            && DateTime.TryParseExact(
                name[_prefix.Length..^_extension.Length], StampFormat, CultureInfo.InvariantCulture, DateTimeStyles.None, out var stamp)
                ? stamp
                : null;
    }

    private bool IsCompressed(string file) => file.EndsWith(_extension + Compressed, StringComparison.Ordinal);
}
