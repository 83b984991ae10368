namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Measures a member's clock skew relative to this machine, from the Date header of its responses.</summary>
internal sealed class ClockSkewHandler(HttpMessageHandler next) : DelegatingHandler(next)
{
    private static readonly TimeSpan Precision = TimeSpan.FromSeconds(1);

    /// <summary>
    /// The minimum amount by which the member's clock is ahead, negative if it is behind; null if no response had a Date header.
    /// </summary>
    /// <remarks>A slow response widens the uncertainty, and is not mistaken for a clock that is behind.</remarks>
    public TimeSpan? Skew { get; private set; }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var begin = DateTimeOffset.UtcNow;
        var response = await base.SendAsync(request, cancellationToken);
        var end = DateTimeOffset.UtcNow;
        if (response.Headers.Date is { } date)
        {
            Skew = date > end ? date - end
                : date + Precision < begin ? date + Precision - begin
                : TimeSpan.Zero;
        }

        return response;
    }
}
