namespace Netcd.TestKit.Processes;

/// <summary>The native programs of a released netcd. <c>eng/tools/build-release.sh</c> builds them once, outside the clone.</summary>
public sealed record NetcdRelease(ServerProgram Server, string Netcdctl)
{
    private static string Builder => ServerProgram.InRepository("eng/tools/build-release.sh");

    /// <summary>Builds the release that <c>eng/checks/last-release/run.sh</c> names.</summary>
    public static NetcdRelease BuildLast() => InFolder(ChildProcess.Succeed(Builder).Trim());

    public static NetcdRelease Build(string commit) => InFolder(ChildProcess.Succeed(Builder, commit).Trim());

    private static NetcdRelease InFolder(string folder) =>
        new(new ServerProgram($"netcd {Path.GetFileName(folder)}", $"{folder}/netcd", Arguments: []), $"{folder}/netcdctl");
}
