using Netcd.Platform;

namespace Netcd.Configuration;

/// <summary>Resolves paths to their canonical form, so that two paths to the same file compare equal.</summary>
internal static class RealPath
{
    public static string Of(string path) => SystemFiles.Current.RealPath(path);
}
