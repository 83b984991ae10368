using System.Globalization;

namespace Netcd.Platform.Linux;

/// <summary>Finds how much of this process's files the kernel can cache.</summary>
/// <param name="read">Returns the text of a file; empty if there is none.</param>
internal sealed class PageCacheRoom(Func<string, string> read)
{
    private const string Cgroups = "/sys/fs/cgroup";

    public static PageCacheRoom OfThisProcess { get; } = new(ReadOrEmpty);

    /// <summary>Returns the least of the machine and of each enclosing cgroup: the free memory, and what is page cache already.</summary>
    public long? Measure()
    {
        var room = Field(read("/proc/meminfo"), "MemAvailable:") * 1024;
        foreach (var line in read("/proc/self/cgroup").Split('\n'))
        {
            if (line.Split(':', count: 3) is not [_, ("" or "memory") and var controller, var path])
            {
                continue;
            }

            // In a container, the root of the mount may be the process's own group, whatever the path says.
            foreach (var group in ListEnclosing(path))
            {
                var left = controller == ""
                    ? LeftIn($"{Cgroups}{group}/memory.", "max", "current", statPrefix: "")
                    : LeftIn($"{Cgroups}/memory{group}/memory.", "limit_in_bytes", "usage_in_bytes", statPrefix: "total_");
                room = left < room ? left : room;
            }
        }

        return room;
    }

    /// <summary>Returns "", "/a" and "/a/b" for "/a/b".</summary>
    private static IEnumerable<string> ListEnclosing(string path)
    {
        var group = "";
        yield return group;
        foreach (var name in path.Split('/', StringSplitOptions.RemoveEmptyEntries))
        {
            group += $"/{name}";
            yield return group;
        }
    }

    private static string ReadOrEmpty(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : "";
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private static long? Field(string text, string name) => text.Split('\n')
        .Select(static line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        .FirstOrDefault(words => words.Length > 1 && words[0] == name) is { } found ? Number(found[1]) : null;

    private static long? Number(string text) => long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private long? LeftIn(string files, string limitName, string usedName, string statPrefix)
    {
        if (Number(read(files + limitName)) is not { } limit)
        {
            return null;
        }

        var stat = read(files + "stat");
        var own = Number(read(files + usedName)) - Field(stat, $"{statPrefix}active_file") - Field(stat, $"{statPrefix}inactive_file");
        return limit - Math.Clamp(own ?? 0, 0, limit);
    }
}
