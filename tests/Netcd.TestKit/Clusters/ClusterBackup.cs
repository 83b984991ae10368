using System.Security.Cryptography;

namespace Netcd.TestKit.Clusters;

/// <summary>An encrypted continuous backup.</summary>
/// <param name="Url">A directory or a bucket.</param>
/// <param name="KeyFile">Where its key is.</param>
public sealed record ClusterBackup(string Url, string KeyFile)
{
    /// <summary>The flags for netcd, and for netcdctl's <c>archive</c> and <c>restore</c>.</summary>
    public IReadOnlyList<string> Flags => ["--backup-url", Url, "--backup-key-file", KeyFile];

    internal static ClusterBackup Create(string url, string keyFile)
    {
        File.WriteAllText(keyFile, RandomNumberGenerator.GetHexString(64));
        return new ClusterBackup(url, keyFile);
    }
}
