using Netcd.Disk;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Compatibility.OldData;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Wire;

namespace Netcd.Server.Compatibility.Applying;

/// <summary>Prepares v3 entries for the log of a new cluster, which has other indexes and knows no etcd that shared the old one.</summary>
public static class PortableEntries
{
    /// <summary>Returns the entries in the canonical encoding, each with the rules by which its member has applied it.</summary>
    /// <param name="entries">The v3 entries of a member.</param>
    /// <param name="markers">The markers in its directory.</param>
    /// <param name="isFromEtcd">Whether an etcd wrote the directory last.</param>
    public static Entry[] Of(IReadOnlyList<Entry> entries, EtcdReleaseMarkers markers, bool isFromEtcd)
    {
        var releases = new EtcdReleaseHistory(markers);
        return [.. CanonicalEntries.Of(entries, out _).Select(WithRules)];

        Entry WithRules(Entry entry)
        {
            var (kind, body, header) = EntryEnvelope.Decode(entry.Data);
            var rules = (ApplyRules)header.Rules;
            if (V3EntryVerdict.FindUnknownRule(rules) is { } unknown)
            {
                throw new EntryNotApplicableException(entry.Id, unknown);
            }

            if (rules == ApplyRules.None && releases.ReleaseAt(entry.Index) is { } release && EtcdApplyRules.IsKnown(release))
            {
                rules = EtcdApplyRules.Of(release);
            }

            if (kind == EntryKind.RoleGrantPermission && header.Rules == 0)
            {
                rules |= isFromEtcd ? ApplyRules.SortsLikeGo : releases.SortRuleAt(entry.Index);
            }

            if (!isFromEtcd && !header.UserName.IsEmpty && releases.HonorsEmptyKeysAt(entry.Index))
            {
                rules |= ApplyRules.HonorsEmptyKeys;
            }

            return (uint)rules == header.Rules || V3CommandCodec.Decode(entry.Data) is null
                ? entry
                : entry with { Data = EntryEnvelope.Encode(kind, body.Span, header with { Rules = (uint)rules }) };
        }
    }
}
