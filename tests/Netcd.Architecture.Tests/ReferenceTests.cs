using System.Xml.Linq;

namespace Netcd.Architecture.Tests;

/// <summary>Enforces the layering: project references point down, never up or sideways. See docs/dev/architecture.md.</summary>
public sealed class ReferenceTests
{
    /// <summary>Each product project and the projects that it may reference. Add new projects here.</summary>
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        // Level 0 knows only the wire format.
        ["Netcd.Wire"] = [],
        ["Netcd.Raft"] = ["Netcd.Wire"],
        ["Netcd.GoText"] = [],
        ["Netcd.Platform"] = [],
        ["Netcd.Srv"] = [],
        ["Netcd.Client"] = [],
        ["Netcd.Client.V3"] = [],

        // Level 1: the v2 store and HTTP, which format text as Go does; the data directory, which holds the Raft log and opaque bytes.
        ["Netcd.Store.V2"] = ["Netcd.GoText"],
        ["Netcd.Mvcc"] = ["Netcd.GoText", "Netcd.Wire"],
        ["Netcd.Kubernetes"] = ["Netcd.Wire"],
        ["Netcd.Http"] = ["Netcd.GoText", "Netcd.Platform"],
        ["Netcd.Disk"] = ["Netcd.Wire", "Netcd.Raft", "Netcd.Platform"],
        ["Netcd.Transport"] = ["Netcd.Wire", "Netcd.GoText", "Netcd.Raft", "Netcd.Http", "Netcd.Platform"],

        // Level 2: one member, without HTTP.
        ["Netcd.Server"] =
            ["Netcd.Wire", "Netcd.GoText", "Netcd.Raft", "Netcd.Store.V2", "Netcd.Mvcc", "Netcd.Disk", "Netcd.Transport", "Netcd.Platform"],

        // The object stores that only the executables have.
        ["Netcd.S3"] = ["Netcd.Disk"],
        ["Netcd.AzureBlobs"] = ["Netcd.Disk"],

        // The web console, which works with any API server.
        ["Netcd.Console"] = ["Netcd.Http", "Netcd.Kubernetes"],

        // Level 3: the HTTP API.
        ["Netcd.Api"] =
        [
            "Netcd.Wire", "Netcd.GoText", "Netcd.Raft", "Netcd.Store.V2", "Netcd.Http", "Netcd.Disk", "Netcd.Transport", "Netcd.Server",
            "Netcd.Platform",
        ],

        // The tools for a cluster from outside, and for data directories, whose log they replay with the server's applier.
        ["Netcd.Ctl"] =
        [
            "Netcd.Wire", "Netcd.GoText", "Netcd.Client", "Netcd.Client.V3", "Netcd.Mvcc", "Netcd.Raft", "Netcd.Store.V2", "Netcd.Disk",
            "Netcd.Server", "Netcd.Platform", "Netcd.Srv", "Netcd.S3", "Netcd.AzureBlobs", "Netcd.Kubernetes",
        ],

        // The backup agent, which writes a member's backup as a client of etcd.
        ["Netcd.Agent"] = ["Netcd.Wire", "Netcd.Raft", "Netcd.Mvcc", "Netcd.Disk", "Netcd.Server"],

        // The v3 API.
        ["Netcd.Api.V3"] =
            ["Netcd.Wire", "Netcd.GoText", "Netcd.Raft", "Netcd.Store.V2", "Netcd.Mvcc", "Netcd.Http", "Netcd.Server", "Netcd.Platform"],

        // Level 4: ports, TLS and the wiring of one member.
        ["Netcd.Host"] =
            ["Netcd.Raft", "Netcd.Http", "Netcd.Disk", "Netcd.Transport", "Netcd.Server", "Netcd.Api", "Netcd.Api.V3", "Netcd.Platform"],

        // Level 5: a member for other programs, and what stands on it. They are packages, as Netcd.Client is.
        ["Netcd.Embedded"] =
        [
            "Netcd.GoText", "Netcd.Raft", "Netcd.Store.V2", "Netcd.Mvcc", "Netcd.Http", "Netcd.Disk", "Netcd.Transport", "Netcd.Server",
            "Netcd.Api", "Netcd.Api.V3", "Netcd.Host", "Netcd.Wire", "Netcd.Platform",
        ],
        ["Netcd.Extensions.Configuration"] = ["Netcd.Client", "Netcd.Client.V3", "Netcd.Extensions.Client"],
        ["Netcd.Extensions.Client"] = ["Netcd.Client", "Netcd.Client.V3"],
        ["Netcd.Extensions.Hosting"] = ["Netcd.Client", "Netcd.Client.V3", "Netcd.Embedded", "Netcd.Extensions.Client"],
        ["Netcd.Testing"] =
            ["Netcd.Client", "Netcd.Client.V3", "Netcd.Embedded", "Netcd.Host", "Netcd.Raft", "Netcd.Server", "Netcd.Transport"],

        // The executable.
        ["Netcd"] =
        [
            "Netcd.Client", "Netcd.Console", "Netcd.GoText", "Netcd.Raft", "Netcd.Store.V2", "Netcd.Mvcc", "Netcd.Http", "Netcd.Disk",
            "Netcd.Transport", "Netcd.Server", "Netcd.Api", "Netcd.Api.V3", "Netcd.Host", "Netcd.Client.V3", "Netcd.Platform",
            "Netcd.Srv", "Netcd.S3", "Netcd.AzureBlobs", "Netcd.Agent",
        ],

        // Its package carries the executable.
        ["Netcd.Aspire.Hosting"] = ["Netcd"],
    };

    private static readonly string[] MayUseAspNetCore =
        ["Netcd.Http", "Netcd.Api", "Netcd.Api.V3", "Netcd.Host", "Netcd", "Netcd.Embedded", "Netcd.Extensions.Hosting", "Netcd.Testing"];

    [Fact]
    public void A_project_references_only_lower_layers() =>
        Assert.Empty(
            from project in Repository.Projects
            where project.IsSource
            from reference in project.References
            where !Allowed.GetValueOrDefault(project.Name, []).Contains(reference)
            select $"{project.Name} must not reference {reference}");

    [Fact]
    public void A_project_links_no_file_of_another_project()
    {
        var linked = Repository.Projects.Where(project => project.IsSource).SelectMany(project => project.LinkedFiles).ToArray();

        Assert.NotEmpty(linked);
        Assert.All(
            linked, file => Assert.StartsWith(Repository.SharedSource + Path.DirectorySeparatorChar, file, StringComparison.Ordinal));
    }

    [Fact]
    public void Only_what_users_get_lies_directly_in_src() =>
        Assert.All(Repository.Projects.Where(project => project.IsSource), project => Assert.Equal(
            project.Name is "Netcd" or "Netcd.Ctl" || File.Exists(Path.Combine(project.Folder, "PACKAGE.md")) ? "src" : "internal",
            Path.GetFileName(Path.GetDirectoryName(project.Folder))));

    [Fact]
    public void Every_product_project_is_assigned_to_a_layer() =>
        Assert.Equal(
            Allowed.Keys.Order(StringComparer.Ordinal),
            Repository.Projects.Where(project => project.IsSource).Select(project => project.Name));

    [Fact]
    public void Only_the_HTTP_projects_use_ASP_NET_Core()
    {
        var others = Repository.Projects.Where(project => project.IsSource && !MayUseAspNetCore.Contains(project.Name));

        Assert.Empty(
            from project in others
            where project.Frameworks.Concat(project.Packages).Any(name => name.StartsWith("Microsoft.AspNetCore", StringComparison.Ordinal))
            select $"{project.Name} must not reference ASP.NET Core");
        Assert.Empty(
            from project in others
            from file in project.SourceFiles
            where File.ReadAllText(file).Contains("Microsoft.AspNetCore", StringComparison.Ordinal)
            select $"{file} must not use ASP.NET Core");
    }

    [Fact]
    public void No_product_project_references_a_test_project() =>
        Assert.Empty(
            from project in Repository.Projects
            where project.IsSource
            from reference in project.References
            where Repository.Projects.Any(other => other.Name == reference && !other.IsSource)
            select $"{project.Name} references {reference}");

    [Fact]
    public void The_solution_lists_every_project()
    {
        var listed = XDocument.Load(Path.Combine(Repository.Root, "netcd.slnx"))
            .Descendants("Project")
            .Select(project => Path.GetFileNameWithoutExtension(project.Attribute("Path")?.Value ?? ""));

        Assert.Equal(Repository.Projects.Select(project => project.Name), listed.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_package_is_documented_in_the_list_of_dependencies()
    {
        var explained = File.ReadAllText(Path.Combine(Repository.Root, "docs", "dev", "dependencies.md"));

        Assert.Empty(
            from project in Repository.Projects
            from package in project.Packages
            where !explained.Contains(package, StringComparison.Ordinal)
            select $"{package}, which {project.Name} uses, has no line in docs/dev/dependencies.md");
    }
}
