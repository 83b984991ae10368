using System.Runtime.InteropServices;

namespace Netcd.Aspire.Hosting;

/// <summary>The executable that starts a member, and the arguments that precede netcd's flags.</summary>
internal sealed record ServerCommand(string Executable, IReadOnlyList<string> Arguments)
{
    public const string Default = "netcd";

    /// <summary>The folder that the package's build targets copy the server to.</summary>
    private const string BundleFolder = "netcd-server";

    private static string ExecutableSuffix => OperatingSystem.IsWindows() ? ".exe" : "";

    /// <summary>Falls back to the package's own server if the default command is not installed.</summary>
    public static ServerCommand Resolve(string command)
    {
        var bundled = Path.Combine(AppContext.BaseDirectory, BundleFolder, "netcd.dll");
        return command == Default && !IsInPath(command) && File.Exists(bundled)
            ? new ServerCommand(FindDotnet(), [bundled])
            : new ServerCommand(command, []);
    }

    private static bool IsInPath(string command) => (Environment.GetEnvironmentVariable("PATH") ?? "")
        .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
        .Any(folder => File.Exists(Path.Combine(folder, command + ExecutableSuffix)));

    /// <summary>Prefers the installation that runs the app host, since that has the frameworks that the server needs.</summary>
    private static string FindDotnet()
    {
        // The runtime is in ROOT/shared/Microsoft.NETCore.App/VERSION.
        var host = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..", $"dotnet{ExecutableSuffix}"));
        return File.Exists(host) ? host : "dotnet";
    }
}
