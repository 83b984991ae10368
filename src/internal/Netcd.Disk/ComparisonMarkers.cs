using System.Globalization;
using Netcd.Disk.Files;
using Netcd.Raft;

namespace Netcd.Disk;

/// <summary>The result of comparing this member's v3 keys with a peer's.</summary>
/// <param name="Peer">The other member.</param>
/// <param name="Time">When they were compared, to the second.</param>
/// <param name="Revision">The revision up to which they were compared.</param>
/// <param name="Differs">Whether the keys differed.</param>
public sealed record ComparisonResult(MemberId Peer, DateTimeOffset Time, long Revision, bool Differs);

/// <summary>Records results of comparisons as empty files, such as <c>compared-8e9e05c52164694d-1772366400-17-same</c>.</summary>
public sealed class ComparisonMarkers
{
    private const string Prefix = "compared";
    private const string Same = "same";
    private const string Different = "different";

    private readonly IFileSystem _fileSystem;
    private readonly string _directory;

    internal ComparisonMarkers(IFileSystem fileSystem, string directory) => (_fileSystem, _directory) = (fileSystem, directory);

    /// <summary>Reads all results, oldest first.</summary>
    public IReadOnlyList<ComparisonResult> Read() =>
        [.. _fileSystem.List(_directory).Select(Parse).OfType<ComparisonResult>().OrderBy(static result => result.Time)];

    /// <summary>Records these results, and removes all others. Durable on return.</summary>
    public void Replace(IReadOnlyList<ComparisonResult> results)
    {
        foreach (var result in results)
        {
            Marker(result).Set(value: true);
        }

        foreach (var old in Read().Except(results))
        {
            Marker(old).Set(value: false);
        }
    }

    private static ComparisonResult? Parse(string name) =>
        name.Split('-') is [Prefix, var peerText, var secondsText, var revisionText, Same or Different] parts
        && ulong.TryParse(peerText, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var peer)
        && uint.TryParse(secondsText, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
        && long.TryParse(revisionText, NumberStyles.None, CultureInfo.InvariantCulture, out var revision)
            ? new(new MemberId(peer), DateTimeOffset.FromUnixTimeSeconds(seconds), revision, parts[^1] == Different)
            : null;

    private MarkerFile Marker(ComparisonResult result) => new(_fileSystem, _directory, string.Create(
        CultureInfo.InvariantCulture,
        $"{Prefix}-{result.Peer}-{result.Time.ToUnixTimeSeconds()}-{result.Revision}-{(result.Differs ? Different : Same)}"));
}
