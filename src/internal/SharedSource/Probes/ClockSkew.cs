namespace Netcd.SharedSource.Probes;

/// <summary>Compares a member's clock with this machine's, by the Date header of a response.</summary>
internal static class ClockSkew
{
    private static readonly TimeSpan Precision = TimeSpan.FromSeconds(1);

    /// <summary>The minimum amount by which the member's clock is ahead, negative if it is behind; null without a Date header.</summary>
    /// <remarks>A slow response widens the uncertainty, and is not mistaken for a clock that is behind.</remarks>
    public static TimeSpan? Of(HttpResponseMessage response, DateTimeOffset sentAt, DateTimeOffset receivedAt) =>
        response.Headers.Date is not { } date ? null
        : date > receivedAt ? date - receivedAt
        : date + Precision < sentAt ? date + Precision - sentAt
        : TimeSpan.Zero;
}
