using System.Text.Json;
using Netcd.Raft;
using Netcd.Server.Cluster;

namespace Netcd.Server.Startup;

/// <summary>Finds the proof that a member has run: the committed entry with its client URLs.</summary>
internal static class OwnPublication
{
    /// <summary>The index from which the log lists this member's client URLs; 0 if its snapshot does, and null without proof.</summary>
    public static ulong? FindIndex(StartupState start)
    {
        var self = start.Identity.Member;
        var key = ClusterKeys.Attributes(self);
        ulong? since = start.Applied.Cluster.View.Members.GetValueOrDefault(self) is { HasPublished: true } ? 0 : null;
        foreach (var entry in start.State.Entries)
        {
            if (ClusterEntry.Read(entry, key) is not ClusterCommand.SetAttributes(var member, var json) || member != self)
            {
                continue;
            }

            if (!HasClientUrls(json))
            {
                since = null; // To the peers, a run without client URLs looks like none.
            }
            else if (entry.Index <= start.State.HardState.Commit)
            {
                since ??= entry.Index;
            }
        }

        return since;
    }

    private static bool HasClientUrls(ReadOnlyMemory<byte> attributes)
    {
        try
        {
            return MemberJson.Read(attributes, new MemberRecord { Id = MemberId.None, PeerUrls = [] }).HasPublished;
        }
        catch (JsonException)
        {
            return false; // Reported when the entry is applied.
        }
    }
}
