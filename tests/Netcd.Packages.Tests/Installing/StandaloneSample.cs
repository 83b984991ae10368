namespace Netcd.Packages.Tests.Installing;

/// <summary>A sample copied to its own directory, so that it depends on this repository only through the packages.</summary>
internal sealed class StandaloneSample : IDisposable
{
    private static readonly string Samples = Path.Combine(BuiltPackages.Repository, "samples");

    private readonly OutsideFolder _folder = new();
    private readonly string _sample;
    private bool _isBuilt;

    /// <param name="sample">A file or a project's folder.</param>
    public StandaloneSample(string sample)
    {
        _sample = sample;
        var source = Path.Combine(Samples, sample);
        foreach (var file in Directory.Exists(source) ? Directory.GetFiles(source) : [source])
        {
            File.Copy(file, Child(Path.GetFileName(file)));
        }

        var sources = File.ReadAllText(Path.Combine(Samples, "nuget.config"));
        File.WriteAllText(Child("nuget.config"), sources.Replace("../artifacts/packages", BuiltPackages.Folder, StringComparison.Ordinal));
    }

    public string Child(string name) => _folder.Child(name);

    /// <summary>Runs the sample to completion and returns its output.</summary>
    public async Task<string> RunAsync(params string[] arguments)
    {
        if (!_isBuilt)
        {
            await DotnetAsync("build", _sample);
            _isBuilt = true;
        }

        return await DotnetAsync(["run", "--no-build", _sample, "--", .. arguments]);
    }

    public Task<string> DotnetAsync(params IEnumerable<string> arguments) => _folder.RunAsync(["dotnet", .. arguments]);

    public void Dispose() => _folder.Dispose();
}
