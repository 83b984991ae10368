using Netcd.Server.Options;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Finds out whether peer URLs lead to this process. Forcing a copy of a directory at another address is harmless.</summary>
internal sealed class OwnAddresses(MemberOptions options, IClusterInquiry inquiry, CancellationToken cancellationToken)
{
    public Task<bool> ListensAtAsync(string url) => OverlapAsync([url], options.ListenPeerUrls);

    public async Task<bool> IncludeAnyAsync(IEnumerable<string> urls)
    {
        string[] advertised = [.. options.AdvertisePeerUrls ?? [], .. options.DefaultPeerUrls];
        return urls.Intersect(advertised).Any() // DNS may be down.
            || await OverlapAsync(urls, [.. advertised, .. options.ListenPeerUrls]);
    }

    public bool MatchWildcard(IEnumerable<string> urls) => options.ListenPeerUrls.Select(ParseOrNull).Any(
        listened => listened is { Host: "0.0.0.0" or "[::]" } && urls.Any(url => ParseOrNull(url)?.Port == listened.Port));

    private static Uri? ParseOrNull(string url) => Uri.TryCreate(url, UriKind.Absolute, out var parsed) ? parsed : null;

    private async Task<bool> OverlapAsync(IEnumerable<string> urls, IEnumerable<string> others) =>
        (await ResolveAsync(urls)).Intersect(await ResolveAsync(others)).Any();

    private async Task<IEnumerable<string>> ResolveAsync(IEnumerable<string> urls) =>
        (await Task.WhenAll(urls.Select(url => inquiry.ResolveAsync(url, cancellationToken)))).SelectMany(addresses => addresses);
}
