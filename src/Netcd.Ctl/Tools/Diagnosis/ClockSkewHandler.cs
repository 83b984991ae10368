using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Measures a member's clock skew relative to this machine, from the Date header of its responses.</summary>
internal sealed class ClockSkewHandler(HttpMessageHandler next) : DelegatingHandler(next)
{
    /// <inheritdoc cref="ClockSkew.Of"/>
    public TimeSpan? Skew { get; private set; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var begin = DateTimeOffset.UtcNow;
        var response = await base.SendAsync(request, cancellationToken);
        Skew = ClockSkew.Of(response, begin, DateTimeOffset.UtcNow) ?? Skew;
        return response;
    }
}
