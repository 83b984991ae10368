using Aspire.Hosting.ApplicationModel;

namespace Netcd.Aspire.Hosting;

/// <summary>A netcd member that the app host starts. Its connection string is its client URL.</summary>
public sealed class NetcdResource : ExecutableResource, IResourceWithConnectionString
{
    internal const string Client = "client";
    internal const string Peer = "peer";

    internal NetcdResource(string name, string command, string workingDirectory)
        : base(name, command, workingDirectory)
    {
        ClientEndpoint = new EndpointReference(this, Client);
        PeerEndpoint = new EndpointReference(this, Peer);
    }

    /// <summary>The endpoint that clients connect to.</summary>
    public EndpointReference ClientEndpoint { get; }

    /// <summary>The client URL, which <c>AddNetcdV3Client</c> and <c>AddNetcdClient</c> of Netcd.Extensions.Client take.</summary>
    public ReferenceExpression ConnectionStringExpression =>
        ReferenceExpression.Create($"{ClientEndpoint.Property(EndpointProperty.Url)}");

    internal EndpointReference PeerEndpoint { get; }
}
