using System.Collections.Concurrent;
using System.Reflection;

namespace Netcd.Console.Pages;

/// <summary>The console's static files, embedded in the assembly. Each is read and compressed on first request. Thread-safe.</summary>
internal sealed class StaticAssetCache
{
    private static readonly Assembly Source = typeof(StaticAssetCache).Assembly;

    private readonly HashSet<string> _names = [.. Source.GetManifestResourceNames()];
    private readonly ConcurrentDictionary<string, StaticAsset> _files = [];

    /// <param name="name">The path under <c>Web/</c>, such as <c>keys/tree.js</c>.</param>
    /// <returns>Null if the file does not exist.</returns>
    public StaticAsset? Find(string name) => _names.Contains(name) ? _files.GetOrAdd(name, Read) : null;

    private static StaticAsset Read(string name)
    {
        using var content = Source.GetManifestResourceStream(name)
            ?? throw new InvalidOperationException($"{name} is listed and is not there.");
        return StaticAsset.Read(name, content);
    }
}
