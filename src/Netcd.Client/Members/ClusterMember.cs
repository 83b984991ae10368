namespace Netcd.Client.Members;

/// <summary>A member of the cluster. Immutable.</summary>
/// <param name="Id">The member ID in hexadecimal.</param>
/// <param name="Name">The name; empty until the member first starts.</param>
/// <param name="PeerUrls">The URLs that other members connect to.</param>
/// <param name="ClientUrls">The URLs that clients connect to; empty until the member first starts.</param>
public sealed record ClusterMember(
    string Id, string Name, IReadOnlyList<string> PeerUrls, IReadOnlyList<string> ClientUrls)
{
    /// <summary>
    /// The HTTP and HTTPS URLs among <see cref="ClientUrls"/>. A member may also advertise Unix sockets on its own machine.
    /// </summary>
    public IReadOnlyList<Uri> Endpoints =>
    [
        .. ClientUrls.Select(url => Uri.TryCreate(url, UriKind.Absolute, out var endpoint) ? endpoint : null).OfType<Uri>()
            .Where(endpoint => endpoint.Scheme is "http" or "https"),
    ];
}
