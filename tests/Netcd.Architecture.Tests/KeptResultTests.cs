namespace Netcd.Architecture.Tests;

/// <summary>Neither the release check nor the cache of native files lets a changed source pass untested.</summary>
[Trait("Tier", "Integration")]
public sealed class KeptResultTests : IDisposable
{
    /// <summary>It stands in for the SDK: its program is a copy of the source, and it counts its builds.</summary>
    private const string Dotnet = """
        #!/bin/sh
        [ "$1 ${2:-}" = "publish src/Netcd" ] || exit 0
        mkdir -p artifacts/native/linux-x64
        echo build >>builds
        [ -z "${EDIT:-}" ] || echo "$EDIT" >src/source
        cp src/source artifacts/native/linux-x64/netcd
        """;

    private readonly DirectoryInfo _clone = Directory.CreateTempSubdirectory("netcd-cache-");

    public void Dispose() => _clone.Delete(recursive: true);

    [Fact]
    public async Task The_release_check_repeats_what_a_change_can_reach()
    {
        var run = await ScriptRun.OfAsync("/usr/bin/python3", "-B", "-m", "unittest", "discover", "eng/checks/runner");

        Assert.True(run.ExitCode == 0, run.Output);
        Assert.DoesNotContain("Ran 0 tests", run.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("build; rm -r artifacts; build", "first", 1)]
    [InlineData("build; echo second >src/source; build", "second", 2)]
    [InlineData("build; echo second >src/source; build; echo first >src/source; build", "first", 2)]
    [InlineData("build; touch src/added; build; touch proto/added; build; echo >>Directory.Build.props; build", "first", 4)]
    [InlineData("(export EDIT=second; build); echo first >src/source; build", "first", 2)]
    [InlineData("build; unset NETCD_REUSE_NATIVE; build", "first", 2)]
    [InlineData("build; for i in 1 2 3 4 5 6; do echo $i >src/source; build; done; echo first >src/source; build", "first", 8)]
    public async Task Native_files_come_from_the_cache_only_for_the_same_sources(string steps, string program, int builds)
    {
        await File.WriteAllTextAsync(Path.Combine(_clone.FullName, "dotnet"), Dotnet);

        var run = await ScriptRun.OfAsync("bash", "-ec", $$"""
            mkdir "$0"/{src,proto}
            cp --parents Directory.Build.props eng/{package.sh,tools/cache.sh,build/sysroot.sh} "$0"
            cd "$0"
            chmod +x dotnet
            echo first >src/source
            export PATH=$0:$PATH XDG_CACHE_HOME=$0/cache NETCD_REUSE_NATIVE=1
            build() { eng/package.sh --publish-only linux-x64; }
            {{steps}}
            echo "$(cat artifacts/native/linux-x64/netcd) after $(wc -l <builds)"
            """, _clone.FullName);

        Assert.EndsWith($"{program} after {builds}\n", run.Output, StringComparison.Ordinal);
    }
}
