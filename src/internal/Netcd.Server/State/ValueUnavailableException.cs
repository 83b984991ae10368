namespace Netcd.Server.State;

/// <summary>A v3 value cannot be read from <c>db</c>.</summary>
public sealed class ValueUnavailableException : IOException
{
    /// <summary>The reader took so long that a compaction has removed the value.</summary>
    internal ValueUnavailableException(long revision)
        : base($"revision {revision} was compacted while it was being read") => IsCompacted = true;

    /// <summary>The file is damaged, or the disk fails.</summary>
    internal ValueUnavailableException(long revision, IOException failure)
        : base($"cannot read the value of revision {revision}: {failure.Message}", failure)
    {
    }

    public bool IsCompacted { get; }
}
