using System.Globalization;
using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Client.Statistics;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Lists the members of a cluster that serves no v2 API.</summary>
internal static class V3MemberList
{
    /// <returns>Null if it serves no v3 API either.</returns>
    /// <exception cref="CommandException">The list requires a login, or the endpoint is a learner.</exception>
    public static async Task<SeedEndpoint?> ReadAsync(NetcdClientOptions options)
    {
        try
        {
            var list = await V3Probe.SendAsync(options, (client, stop) => client.Members.ListAsync(new MemberListRequest(), stop));
            return list is null ? null : new SeedEndpoint(
                options.Endpoints[0],
                [.. list.Members.Select(member => new ClusterMember(Hex(member.ID), member.Name, member.PeerURLs, member.ClientURLs))],
                [.. list.Members.Where(member => member.IsLearner).Select(member => Hex(member.ID))],
                new MemberSelf(Hex(list.Header.MemberId), Name: "", StartTime: ""));
        }
        catch (NetcdV3Exception problem) when (problem.Message == V3Errors.Learner)
        {
            throw V3Clients.ErrorOf(problem, "The endpoint is a learner, which lists no members. Give the client URL of a voter.\n");
        }
        catch (NetcdV3Exception problem) when (problem.Message.StartsWith("etcdserver:", StringComparison.Ordinal))
        {
            throw V3Clients.ErrorOf(problem, "The cluster serves only v3, and refuses to list its members. Check --user.\n");
        }
        catch (NetcdV3Exception)
        {
            return null;
        }
    }

    /// <summary>Returns whether <see cref="ReadAsync"/> has failed because the endpoint is a learner.</summary>
    public static bool IsFromLearner(CommandException refusal) => refusal.Message.EndsWith(V3Errors.Learner, StringComparison.Ordinal);

    private static string Hex(ulong id) => id.ToString("x", CultureInfo.InvariantCulture);
}
