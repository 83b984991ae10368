using System.Reflection;

namespace Netcd.Server.Lifecycle;

/// <summary>Identifies a build of netcd. The versions in etcd's API name the etcd that it replaces.</summary>
/// <param name="Version">For example <c>1.2.3</c>.</param>
/// <param name="Commit">The commit that was built, or <c>unknown</c>.</param>
public sealed record BuildInfo(string Version, string Commit)
{
    private const string Unknown = "unknown";

    public static BuildInfo Of(Assembly assembly) => new(
        assembly.GetName().Version?.ToString(fieldCount: 3) ?? Unknown,
        assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+', count: 2) is [_, var commit]
            ? commit
            : Unknown);
}
