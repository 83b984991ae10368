namespace Netcd.TestKit.Processes;

/// <summary>The programs of a released netcd. They are built from the history once, into <c>artifacts/releases</c>.</summary>
public sealed record NetcdRelease(ServerProgram Server, string Netcdctl)
{
    /// <summary>Builds the release that <c>eng/last-release.sh</c> names.</summary>
    public static NetcdRelease BuildLast()
    {
        const string Assignment = "release=";
        var lines = File.ReadLines(ServerProgram.InRepository("eng/last-release.sh"));
        return Build(lines.Single(line => line.StartsWith(Assignment, StringComparison.Ordinal))[Assignment.Length..]);
    }

    public static NetcdRelease Build(string commit)
    {
        const string Script = """
            set -e; cd "$1"; [ ! -e "$3/built" ] || exit 0
            mkdir -p "$3"; git archive "$2" | tar -xC "$3"; cd "$3"
            for project in Netcd Netcd.Ctl; do dotnet build "src/$project" -c Release -v quiet -p:RunAnalyzers=false; done
            touch built
            """;
        var hash = ChildProcess.Succeed(Installed.Find("git"), "-C", ServerProgram.InRepository(""), "rev-parse", "--short=8", commit);
        var folder = ServerProgram.InRepository($"artifacts/releases/{hash.Trim()}");
        ChildProcess.Succeed(Installed.Find("bash"), "-c", Script, "bash", ServerProgram.InRepository(""), commit, folder);
        return new NetcdRelease(
            new ServerProgram($"netcd {commit}", $"{folder}/src/Netcd/bin/Release/net10.0/netcd", Arguments: []),
            $"{folder}/src/Netcd.Ctl/bin/Release/net10.0/netcdctl");
    }
}
