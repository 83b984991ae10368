using System.Collections.Immutable;
using Netcd.Configuration;
using Netcd.Server.Options;

namespace Netcd.Discovery;

/// <summary>Validates what the members have registered at a discovery service.</summary>
internal static class DiscoveredMembers
{
    /// <param name="registered">All registrations, in the format of <c>--initial-cluster</c>.</param>
    /// <param name="count">Their number.</param>
    /// <param name="createError">Creates the exception for a problem.</param>
    public static ImmutableArray<InitialMember> Parse(string registered, int count, Func<string, Exception> createError)
    {
        if (!InitialCluster.TryParse(registered, out var cluster, out var problem))
        {
            throw createError($"discovery: invalid URL: {problem}");
        }

        return cluster.Names.Count == count
            ? [.. cluster.Names.Select(name => new InitialMember(name, [.. cluster.UrlsOf(name)]))]
            : throw createError("discovery: found duplicate name: give each member a --name of its own");
    }
}
