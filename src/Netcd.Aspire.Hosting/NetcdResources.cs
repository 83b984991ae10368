using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;

namespace Netcd.Aspire.Hosting;

/// <summary>Adds netcd to an app host.</summary>
public static class NetcdResources
{
    /// <summary>Adds a member that is a cluster of its own. It is healthy when it takes writes.</summary>
    /// <param name="builder">The app host.</param>
    /// <param name="name">The name of the resource and of its connection string.</param>
    /// <param name="command">The program; one without a path is looked for in PATH. Default <c>netcd</c>.</param>
    /// <param name="dataDirectory">Where it keeps its data; null for <c>.netcd/NAME</c> beside the app host.</param>
    public static IResourceBuilder<NetcdResource> AddNetcd(
        this IDistributedApplicationBuilder builder, [ResourceName] string name, string command = "netcd", string? dataDirectory = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        var directory = dataDirectory ?? Path.Combine(builder.AppHostDirectory, ".netcd", name);
        var resource = new NetcdResource(name, command, builder.AppHostDirectory);
        return builder.AddResource(resource)
            .WithHttpEndpoint(name: NetcdResource.Client)
            .WithHttpEndpoint(name: NetcdResource.Peer)
            .WithArgs(context => AddArguments(context.Args, resource, directory))
            .WithHttpHealthCheck("/health?exclude=NOSPACE", endpointName: NetcdResource.Client); // That alarm stops no v2 write.
    }

    /// <summary>The ports are chosen when the app host starts.</summary>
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
