using Netcd.Disk.Backend;
using Netcd.Raft.Log;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;
using Netcd.Transport.Inquiry;
using Netcd.Wire;

namespace Netcd.Server.Startup;

/// <summary>Looks for writes of the v3 API before a member meets the others: it would have to stop at the first.</summary>
internal static class V3Writes
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <summary>Looks at all entries: what is not committed yet most likely will be.</summary>
    /// <exception cref="MemberStartException">The log has a write of the v3 API.</exception>
    public static void CheckLog(IEnumerable<Entry> entries)
    {
        foreach (var entry in entries)
        {
            if (entry.Type == EntryType.Normal && FindWrite(entry) is { } written)
            {
                throw new MemberStartException(
                    $"the log entry at index {entry.Index} of term {entry.Id.Term} in the data directory cannot be applied: "
                    + V3Request.Refusal(written));
            }
        }
    }

    /// <summary>Asks the cluster that a member joins. Members that do not tell are passed over.</summary>
    /// <param name="others">Its members.</param>
    /// <param name="inquiry">Asks them.</param>
    /// <param name="servesV3">Whether this member would serve the keys, too.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="MemberStartException">Keys or leases were written there by the v3 API.</exception>
    public static async Task CheckClusterAsync(
        IReadOnlyCollection<MemberRecord> others, IClusterInquiry inquiry, bool servesV3, CancellationToken cancellationToken)
    {
        if (!servesV3)
        {
            await CheckNetcdsAsync(others, inquiry, cancellationToken);
        }

        var answers = await Task.WhenAll(others.SelectMany(other => other.PeerUrls).Select(
            async url => (Url: url, State: await inquiry.GetV3StateAsync(url, Timeout, cancellationToken))));
        if (answers.FirstOrDefault(answer => answer.State is { WasWritten: true }) is { State: { } state, Url: var source })
        {
            throw new MemberStartException(
                $"the cluster holds keys of the v3 API (revision {state.Revision}, says {source}), which a netcd shares with etcds from version {StoredRevisions.TakesOverFrom} on; "
                + "until then start with --allow-v3-keys to pass over them, or use etcd for this member");
        }
    }

    private static async Task CheckNetcdsAsync(IEnumerable<MemberRecord> others, IClusterInquiry inquiry, CancellationToken cancellationToken)
    {
        var answers = await Task.WhenAll(others.Select(other => V3Members.AskAsync(other.PeerUrls, inquiry, cancellationToken)));
        var data = answers.Max(static answer => answer.Revision) is > 1 and var revision ? $"holds keys of the v3 API (revision {revision})"
            : answers.Any(static answer => answer.LeasesGranted) ? "has granted leases of the v3 API"
            : null;
        if (data is not null)
        {
            throw new MemberStartException($"the cluster {data}, and this member would not keep them; start without --enable-v3=false");
        }
    }

    private static string? FindWrite(Entry entry)
    {
        try
        {
            return V3Request.FindWrite(EntryEnvelope.Decode(entry.Data));
        }
        catch (WireFormatException)
        {
            return null; // Reported when the entry is applied.
        }
    }
}
