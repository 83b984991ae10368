using System.Security.Cryptography;
using Netcd.Disk.Objects;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Options;

/// <summary>The settings of a continuous backup.</summary>
/// <param name="Url">A directory or <c>s3://bucket/prefix</c> (<c>--backup-url</c>).</param>
public sealed record ArchiveOptions(string Url)
{
    public static readonly TimeSpan DefaultRetention = TimeSpan.FromDays(7);

    /// <summary>The file with the key (<c>--backup-key-file</c>); empty for no encryption.</summary>
    public string KeyFile { get; init; } = "";

    /// <summary>How far back a restore can go (<c>--backup-retention</c>); null to keep what the backup remembers.</summary>
    public TimeSpan? Retention { get; init; }

    /// <summary>The points that are kept for longer (<c>--backup-keep</c>).</summary>
    public KeepRule Keep { get; init; }

    /// <summary>Opens a bucket. Only the executables can, so that the packages do not depend on the SDKs of clouds.</summary>
    public Func<BucketUrl, IObjectStore> OpenBucket { get; init; } = static _ => throw new IOException("This program has no buckets.");

    internal TimeSpan RetentionOrDefault => Retention ?? DefaultRetention;

    /// <summary>The memory for objects that a replay reads ahead; 0 to read one after another, on the caller's thread.</summary>
    internal long ReadAheadBytes { get; init; }

    /// <summary>Runs the downloads of those objects.</summary>
    internal IMemberThreads Threads { get; init; } = DedicatedThreads.Instance;

    /// <summary>Draws the number of a timeline, a writer or a clock. It is never 0.</summary>
    internal Func<uint> NewId { get; init; } =
        static () => Math.Max(1, BitConverter.ToUInt32(RandomNumberGenerator.GetBytes(sizeof(uint))));

    /// <summary>The least time between two small uploads.</summary>
    internal TimeSpan UploadInterval { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How often the writer looks for the claims of others.</summary>
    internal TimeSpan CheckInterval => 2.5 * UploadInterval;

    /// <summary>How often the writer checks by names that its newest base and the segments after it are there.</summary>
    internal TimeSpan IntegrityInterval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>How long a claim is on trial: until an original has looked, and has voided it.</summary>
    internal TimeSpan TrialTime => CheckInterval + UploadInterval;

    /// <summary>How long a writer that lacks the backup's last write waits for another member to upload the ones after it.</summary>
    internal TimeSpan BridgeTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>The number of segments after which a new base is due. It bounds the requests of a restore, and of a new writer.</summary>
    internal long SegmentsPerBase { get; init; } = 10_000;

    /// <summary>The number of segments after which a digest is due. A reader of one key downloads those that have none.</summary>
    internal int SegmentsPerDigest { get; init; } = 32;
}
