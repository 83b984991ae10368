using System.Buffers;
using System.Globalization;
using Netcd.GoText;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Membership;
using Netcd.Server.Options;

namespace Netcd.Api.Members;

/// <summary>Writes the body of <c>/netcd/members</c>.</summary>
internal static class ClusterStatusJson
{
    public static void Write(IBufferWriter<byte> output, ClusterStatus status)
    {
        var json = new GoJsonWriter(output);
        json.Raw("{\"answeredBy\":"u8);
        json.Text(status.ReportedBy.ToString());
        json.Raw(",\"leader\":"u8);
        json.Text(status.Leader == MemberId.None ? "" : status.Leader.ToString());
        json.Raw(",\"term\":"u8);
        json.Number(status.Term);
        json.Raw(",\"commitIndex\":"u8);
        json.Number(status.CommitIndex);
        json.Raw(",\"voters\":"u8);
        json.Number((long)status.VoterCount);
        json.Raw(",\"quorum\":"u8);
        json.Number((long)status.Quorum);
        json.Raw(",\"reachableVoters\":"u8);
        json.Number((long)status.ReachableVoterCount);
        json.Raw(",\"mayLose\":"u8);
        json.Number((long)status.MayLose);
        if (status.V3Revision is { } revision)
        {
            json.Raw(",\"v3Revision\":"u8);
            json.Number(revision);
        }

        if (status.IsV3AuthEnabled is { } isEnabled)
        {
            json.Raw(isEnabled ? ",\"v3AuthEnabled\":true"u8 : ",\"v3AuthEnabled\":false"u8);
        }

        if (status.V3LeasesGranted)
        {
            json.Raw(",\"v3LeasesGranted\":true"u8);
        }

        if (status.EtcdRelease is { } release)
        {
            json.Raw(",\"etcdRelease\":"u8);
            json.Text(release.ToString());
        }

        json.Raw(status.IsWayBackClosed ? ",\"wayBackClosed\":true"u8 : ",\"wayBackClosed\":false"u8);
        if (status.V2Refusal is { } refusal)
        {
            json.Raw(",\"v2Refusal\":"u8);
            json.Text(refusal);
        }

        if (status.Backup is { } backup)
        {
            json.Raw(",\"backup\":"u8);
            json.Text(backup);
        }

        if (status.BackupIndex > 0)
        {
            json.Raw(",\"backupIndex\":"u8);
            json.Number(status.BackupIndex);
        }

        if (status.IsStateDamaged)
        {
            json.Raw(",\"stateDamaged\":true"u8);
        }

        if (status.HasHadRoom is { } hasHadRoom)
        {
            json.Raw(hasHadRoom ? ",\"v3Room\":true"u8 : ",\"v3Room\":false"u8);
        }

        json.Raw(",\"members\":["u8);
        var separator = ""u8;
        foreach (var member in status.Members)
        {
            json.Raw(separator);
            separator = ","u8;
            Write(ref json, member);
        }

        json.Raw("]"u8);
        json.Raw(",\"version\":"u8);
        json.Text(status.Version);
        json.Raw(",\"historyId\":"u8);
        json.Text(status.History.ToString());
        json.Raw(status.HasRunBefore ? ",\"hasRunBefore\":true"u8 : default);
        if (status.RestoredFrom.Count > 0)
        {
            json.Raw(",\"restoredFrom\":"u8);
            json.Text(string.Join(',', status.RestoredFrom));
        }

        if (status.LastEntry is { } last)
        {
            json.Raw(",\"lastTerm\":"u8);
            json.Number(last.Term);
            json.Raw(",\"lastIndex\":"u8);
            json.Number(last.Index);
        }

        if (status.StateSamples is { } samples)
        {
            json.Raw(",\"stateSamples\":"u8);
            json.Text(samples);
        }

        if (status.Settings is { } settings)
        {
            Write(ref json, settings);
        }

        json.Raw(",\"sendsRepairs\":true}\n"u8);
        json.Flush();
    }

    /// <summary>Copies a status, which may be the leader's, and adds <c>self</c>: the member that got the request.</summary>
    public static void WriteWithSelf(IBufferWriter<byte> output, ReadOnlySpan<byte> status, Member member)
    {
        output.Write(status.TrimEnd((byte)'\n')[..^1]);
        var json = new GoJsonWriter(output);
        json.Raw(",\"self\":{\"id\":"u8);
        json.Text(member.Id.ToString());
        json.Raw(",\"netcdVersion\":"u8);
        json.Text(member.Build.Version);
        json.Raw(",\"commit\":"u8);
        json.Text(member.Build.Commit);
        json.Raw(member.V3.IsAuthEnabled ? ",\"v3Auth\":true"u8 : default);
        json.Raw(member.HasSlowDisk ? ",\"slowDisk\":true"u8 : default);
        json.Raw(member.IsDamaged ? ",\"damaged\":true"u8 : member.Repair.RecentCount > 0 ? ",\"repaired\":true"u8 : default);
        Write(ref json, member.Settings);
        json.Raw(",\"servesV3\":"u8);
        json.Raw(member.V3.IsServed ? "true}}\n"u8 : "false}}\n"u8);
        json.Flush();
    }

    private static void Write(ref GoJsonWriter json, SharedSettings settings)
    {
        json.Raw(",\"settings\":{"u8);
        var separator = ""u8;
        foreach (var (flag, value) in settings.Values)
        {
            json.Raw(separator);
            separator = ","u8;
            json.Text(flag);
            json.Raw(":"u8);
            json.Text(value);
        }

        json.Raw("}"u8);
    }

    private static void Write(ref GoJsonWriter json, MemberStatus status)
    {
        json.Raw("{\"id\":"u8);
        json.Text(status.Member.Id.ToString());
        json.Raw(",\"name\":"u8);
        json.Text(status.Member.Name);
        json.Raw(",\"peerURLs\":"u8);
        json.Texts(status.Member.PeerUrls);
        json.Raw(",\"role\":"u8);
        json.Text(status.Member.IsLearner ? "learner" : "voter");
        json.Raw(",\"isLeader\":"u8);
        json.Raw(status.IsLeader ? "true"u8 : "false"u8);
        json.Raw(",\"started\":"u8);
        json.Raw(status.Member.IsStarted ? "true"u8 : "false"u8);
        json.Raw(",\"match\":"u8);
        WriteNumberOrNull(ref json, status.Match);
        json.Raw(",\"lag\":"u8);
        WriteNumberOrNull(ref json, status.Lag);
        json.Raw(",\"state\":"u8);
        WriteTextOrNull(ref json, status.State);
        json.Raw(",\"reachableSince\":"u8);
        WriteTextOrNull(
            ref json, status.ReachableSince?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture));
        json.Raw("}"u8);
    }

    private static void WriteNumberOrNull(ref GoJsonWriter json, ulong? value)
    {
        if (value is { } number)
        {
            json.Number(number);
        }
        else
        {
            json.Raw("null"u8);
        }
    }

    private static void WriteTextOrNull(ref GoJsonWriter json, string? text)
    {
        if (text is null)
        {
            json.Raw("null"u8);
        }
        else
        {
            json.Text(text);
        }
    }
}
