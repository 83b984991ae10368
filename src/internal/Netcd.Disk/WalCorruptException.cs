namespace Netcd.Disk;

/// <summary>Thrown when the WAL is corrupt and cannot be repaired without losing data that may have been acknowledged.</summary>
/// <param name="file">The segment.</param>
/// <param name="offset">The byte offset at which the corruption was detected.</param>
/// <param name="problem">What was expected and what was found.</param>
public sealed class WalCorruptException(string file, long offset, string problem)
    : IOException($"WAL {file} is damaged at byte {offset}: {problem}. The file was not changed. Run \"netcdctl recover\" " +
        "or, if it has peers, remove this member from its cluster and add it again with an empty directory.")
{
    public string File { get; } = file;

    public long Offset { get; } = offset;

    public string Problem { get; } = problem;
}
