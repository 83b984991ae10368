using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Client.Statistics;
using Netcd.Ctl.Connections;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>An endpoint that the user specified, and what its member reports.</summary>
/// <param name="Url">The endpoint.</param>
/// <param name="Members">The members of the cluster.</param>
/// <param name="Learners">The IDs of the learners.</param>
/// <param name="Self">The identity of the member at this endpoint.</param>
internal sealed record SeedEndpoint(Uri Url, IReadOnlyList<ClusterMember> Members, IReadOnlyList<string> Learners, MemberSelf Self)
{
    /// <exception cref="NetcdException">The endpoint does not respond like a member.</exception>
    public static async Task<SeedEndpoint> ProbeAsync(NetcdClientOptions options, Uri url)
    {
        using var client = new NetcdClient(options with { Endpoints = [url] });
        try
        {
            return new SeedEndpoint(
                url,
                await client.Members.ListAsync(),
                await client.Members.ListLearnersAsync(),
                await client.Statistics.GetSelfAsync());
        }
        catch (NetcdException problem) when (GrpcPort.IsHttpMissing(problem))
        {
            if (await V3MemberList.ReadAsync(options with { Endpoints = [url] }) is { } seed)
            {
                return seed;
            }

            throw;
        }
    }

    /// <summary>Returns whether both endpoints belong to the same cluster.</summary>
    /// <remarks>Standalone members with the same settings have the same ID, so their start times are compared, if known.</remarks>
    public bool IsSameClusterAs(SeedEndpoint other) =>
        Self.Id == other.Self.Id
            ? !HasOtherStartTime(other) || IsDuplicateOf(other)
            : Members.Any(member => member.Id == other.Self.Id) || other.Members.Any(member => member.Id == Self.Id);

    /// <summary>Returns whether they are two processes of one member that has peers.</summary>
    public bool IsDuplicateOf(SeedEndpoint other) =>
        Self.Id == other.Self.Id && HasOtherStartTime(other) && Members.Count > 1 && other.Members.Count > 1;

    private bool HasOtherStartTime(SeedEndpoint other) =>
        Self.StartTime != other.Self.StartTime && Self.StartTime.Length > 0 && other.Self.StartTime.Length > 0;
}
