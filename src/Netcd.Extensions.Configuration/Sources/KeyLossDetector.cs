namespace Netcd.Extensions.Configuration.Sources;

/// <summary>Tells a deletion of all keys from a cluster that has come back without them. Not thread-safe.</summary>
/// <remarks>A deletion moves the revision (in v2, the index) forward. So if it has gone back, nobody has deleted the keys.</remarks>
internal sealed class KeyLossDetector
{
    /// <summary>For keys of which only the content is known. Only a cluster that was never written to then shows a loss.</summary>
    public const long UnknownRevision = -1;

    private const long Lost = long.MaxValue;
    private const long RevisionOfNewCluster = 1;

    /// <summary>The last revision that had keys; zero if there are none. After a loss, it is above every revision.</summary>
    public long Revision { get; set; }

    /// <summary>Records what a revision has. Returns null if that is to replace the settings.</summary>
    public Exception? Check(int keyCount, long revision)
    {
        if (keyCount == 0 && (Revision == UnknownRevision ? revision <= RevisionOfNewCluster : revision < Revision))
        {
            return RecordLoss(revision);
        }

        Revision = keyCount > 0 ? revision : 0;
        return null;
    }

    /// <summary>The loss lasts until there are keys again.</summary>
    public Exception RecordLoss(long revision)
    {
        Revision = Lost;
        return new KeysLostException(revision);
    }
}

/// <summary>The cluster has none of the keys, and nobody has deleted them.</summary>
internal sealed class KeysLostException(long revision) : InvalidOperationException(
    $"The cluster, now at revision {revision}, has come back without the keys: it was emptied, replaced or restored. The last settings "
    + "stay in use until a key is written. Restore the cluster, or write all keys again in one transaction.");
