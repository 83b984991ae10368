namespace Netcd.Client.Statistics;

/// <summary>A member's own identity, from <c>/v2/stats/self</c>.</summary>
/// <param name="Id">The member ID in hexadecimal.</param>
/// <param name="Name">The member name.</param>
/// <param name="StartTime">
/// The start time of its process, as the member formats it. It distinguishes two processes that are otherwise identical.
/// </param>
public sealed record MemberSelf(string Id, string Name, string StartTime);
