using System.Globalization;
using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary>Rules for C# source that the compiler and the formatter do not enforce.</summary>
public sealed partial class SourceTests
{
    private static readonly string[] Files =
    [
        .. Repository.Projects.SelectMany(static project => project.SourceFiles),
        .. Directory.GetFiles(Repository.SharedSource, "*.cs", SearchOption.AllDirectories),
    ];

    /// <summary>Raw string literals are exempt: they hold exact bytes, which a line break would change.</summary>
    [Fact]
    public void No_line_exceeds_the_limit_of_the_editorconfig()
    {
        var setting = File.ReadLines(Path.Combine(Repository.Root, ".editorconfig"))
            .First(static line => line.StartsWith("max_line_length", StringComparison.Ordinal));
        var limit = int.Parse(setting.Split('=')[1], CultureInfo.InvariantCulture);

        Assert.Empty(
            from file in Files
            from line in RawString().Replace(File.ReadAllText(file), "\n").Split('\n')
            where line.Length > limit
            select $"{file}: {line.Length} columns: {line.Trim()}");
    }

    /// <summary>Each executable has a <c>Program</c>, by convention.</summary>
    [Fact]
    public void No_two_top_level_types_share_a_name() =>
        Assert.Empty(
            from type in TopLevelTypes()
            where type.Key != "Program" && type.Distinct().Count() > 1
            select $"{type.Key}: {string.Join(", ", type)}");

    [Fact]
    public void Every_test_class_that_a_page_names_exists()
    {
        var types = TopLevelTypes();

        Assert.Empty(
            from folder in (string[])["docs", "src", "tests"]
            from page in Directory.GetFiles(Path.Combine(Repository.Root, folder), "*.md", SearchOption.AllDirectories)
            where !Repository.IsBuildOutput(page)
            from name in TestClassName().Matches(File.ReadAllText(page))
            where !types.Contains(name.Value)
            select $"{page}: {name.Value}");
    }

    /// <summary>The generator emits several such classes in a random order, so the build would not be reproducible.</summary>
    [Fact]
    public void A_project_has_its_log_messages_in_one_file() =>
        Assert.Empty(
            from project in Repository.Projects
            let logs = project.SourceFiles.Where(
                static file => File.ReadAllText(file).Contains("\n    [LoggerMessage", StringComparison.Ordinal))
            where logs.Count() > 1
            select string.Join(", ", logs));

    /// <summary>Whatever awaits such a socket must never block, so a library must not get one (decision 9).</summary>
    [Fact]
    public void Only_listeners_peer_streams_renewals_and_the_proxy_complete_on_socket_threads()
    {
        string[] switches = ["SOCKETS_INLINE_COMPLETIONS", "SocketThreads.CompleteInline(", "CompletesInline = true"];

        Assert.Equal(
            ["ClusterInquiry", "HttpListeners", "LimitedListenerFactory", "PeerHttp", "PeerTransport", "ProxyServer", "SocketThreads"],
            from project in Repository.Projects
            where project.IsSource
            from file in project.SourceFiles
            let text = File.ReadAllText(file)
            where switches.Any(name => text.Contains(name, StringComparison.Ordinal))
            let type = Path.GetFileNameWithoutExtension(file)
            orderby type
            select type);
    }

    [Fact]
    public void The_page_of_dependencies_lists_each_use_of_a_private_API()
    {
        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "dev", "dependencies.md"));

        Assert.Empty(
            from file in Files
            where file.StartsWith(Path.Combine(Repository.Root, "src"), StringComparison.Ordinal)
            where File.ReadAllText(file).Contains("[UnsafeAccessor(", StringComparison.Ordinal)
            where !page.Contains($"| `{Path.GetFileNameWithoutExtension(file)}` |", StringComparison.Ordinal)
            select file);
    }

    /// <summary>Tests and benchmarks run only on Linux, and may call it directly.</summary>
    [Fact]
    public void Only_the_platform_layer_makes_system_calls()
    {
        var callers =
            from project in Repository.Projects
            where project.IsSource
            from file in project.SourceFiles
            where SystemCall().IsMatch(File.ReadAllText(file))
            select (Project: project.Name, File: file);

        Assert.Contains(callers, static caller => caller.Project == "Netcd.Platform");
        Assert.DoesNotContain(callers, static caller => caller.Project != "Netcd.Platform");
    }

    private static ILookup<string, string> TopLevelTypes() => Files
        .SelectMany(static file => TypeDeclaration().Matches(File.ReadAllText(file)), static (file, type) => (file, type))
        .ToLookup(static found => found.type.Groups["name"].Value, static found => found.file);

    [GeneratedRegex(@"\b(?:DllImport|LibraryImport|NativeLibrary)\b|delegate\* unmanaged|""/proc/\w|""/bin/sh|""/dev/tty")]
    private static partial Regex SystemCall();

    [GeneratedRegex("(\"{3,}).*?\\1", RegexOptions.Singleline)]
    private static partial Regex RawString();

    [GeneratedRegex(@"^(?:public|internal)[a-z ]* (?:class|struct|record|enum|interface) (?<name>[A-Z]\w*)", RegexOptions.Multiline)]
    private static partial Regex TypeDeclaration();

    [GeneratedRegex(@"(?<=[`/])[A-Z]\w+Tests(?=`)")]
    private static partial Regex TestClassName();
}
