using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Netcd.Aspire.Hosting;

/// <summary>Extension methods that add netcd to an Aspire app host.</summary>
public static class NetcdResources
{
    /// <summary>Adds a single-member netcd cluster. The resource is healthy when it accepts writes.</summary>
    /// <param name="builder">The app host's builder.</param>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="command">
    /// The executable. A name without a path is looked up in PATH. Default <c>netcd</c>; if PATH has none, the server in this package runs.
    /// </param>
    /// <param name="dataDirectory">The data directory; null for <c>.netcd/NAME</c> in the app host's directory.</param>
    public static IResourceBuilder<NetcdResource> AddNetcd(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, string command = ServerCommand.Default,
        string? dataDirectory = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var directory = dataDirectory ?? Path.Combine(builder.AppHostDirectory, ".netcd", name);
        var server = ServerCommand.Resolve(command);
        var resource = new NetcdResource(name, server.Executable, builder.AppHostDirectory);
        return builder.AddResource(resource)
            .WithHttpEndpoint(name: NetcdResource.Client)
            .WithHttpEndpoint(name: NetcdResource.Peer)
            .WithArgs(server.Arguments.ToArray())
            .WithArgs(context => AddArguments(context.Args, resource, directory))
            .WithHttpHealthCheck("/health?exclude=NOSPACE", endpointName: NetcdResource.Client); // That alarm does not block v2 writes.
    }

    /// <summary>Adds the arguments as expressions, because the ports are assigned only when the app host starts.</summary>
    private static void AddArguments(IList<object> arguments, NetcdResource resource, string directory)
    {
        var client = UrlOf(resource.ClientEndpoint);
        var peer = UrlOf(resource.PeerEndpoint);
        object[] all =
        [
            "--data-dir", directory,
            "--listen-client-urls", client,
            "--advertise-client-urls", client,
            "--listen-peer-urls", peer,
            "--initial-advertise-peer-urls", peer,
            "--initial-cluster", ReferenceExpression.Create($"default={peer}"),
        ];
        foreach (var argument in all)
        {
            arguments.Add(argument);
        }
    }

    private static ReferenceExpression UrlOf(EndpointReference endpoint) =>
        ReferenceExpression.Create($"http://127.0.0.1:{endpoint.Property(EndpointProperty.TargetPort)}");
}
