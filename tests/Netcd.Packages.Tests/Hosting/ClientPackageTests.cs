using System.Reflection;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Netcd.Extensions.Hosting;
using Netcd.Packages.Tests.Installing;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>The packages for clients bring no server.</summary>
public sealed class ClientPackageTests
{
    [Theory]
    [InlineData("Netcd.Extensions.Client")]
    [InlineData("Netcd.Extensions.Configuration")]
    public void The_dependencies_are_the_clients_gRPC_and_Microsoft_Extensions(string project)
    {
        string[] allowed =
        [
            "Netcd.Client", "Netcd.Extensions.Client", "Microsoft.Extensions.", "Microsoft.Bcl.", "System.", "Google.Protobuf",
            "Grpc.Core.Api", "Grpc.Net.",
        ];
        string[] buildOnly = ["Microsoft.CodeAnalysis.PublicApiAnalyzers", "Microsoft.NET.ILLink.Tasks"];
        var path = Path.Combine(BuiltPackages.Repository, "src", project, "packages.lock.json");
        using var lockFile = JsonDocument.Parse(File.ReadAllText(path));
        var frameworks = lockFile.RootElement.GetProperty("dependencies").EnumerateObject().ToArray();

        Assert.Equal(["net11.0"], frameworks.Select(framework => framework.Name));
        Assert.All(
            frameworks.SelectMany(framework => framework.Value.EnumerateObject()).Select(package => package.Name).Except(buildOnly),
            name => Assert.Contains(allowed, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)));
        Assert.Contains(
            Assembly.Load(project).GetCustomAttributes<AssemblyMetadataAttribute>(), data => data is { Key: "IsTrimmable", Value: "True" });
    }

    [Fact]
    public async Task The_check_of_a_member_names_the_package_that_adds_one()
    {
        var services = new ServiceCollection().AddLogging();
        services.AddHealthChecks().AddNetcdServer();
        await using var provider = services.BuildServiceProvider();

        var failure = await Assert.ThrowsAsync<InvalidOperationException>(
            () => provider.GetRequiredService<HealthCheckService>().CheckHealthAsync());

        Assert.Contains("Netcd.Extensions.Hosting", failure.Message, StringComparison.Ordinal);
    }
}
