using Netcd.Client.V3.Messages;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>The results of <c>endpoint status</c> and <c>endpoint hashkv</c>.</summary>
/// <remarks>They have the columns of etcdctl 3.6 if a member sends the fields of 3.6. Otherwise scripts find those of 3.5.</remarks>
internal static class EndpointReports
{
    private static readonly StatusColumn[] StatusColumns =
    [
        new("ID", status => $"{status.Header.MemberId:x}"),
        new("version", status => status.Version),
        new("storage version", status => status.StorageVersion, IsOfEtcd36: true),
        new("db size", status => V3Output.Size(status.DbSize)),
        new("in use", status => V3Output.Size(status.DbSizeInUse), IsOfEtcd36: true),
        new("percentage not in use", status => $"{UnusedPercent(status)}%", IsOfEtcd36: true),
        new("quota", status => V3Output.Size(status.DbSizeQuota), IsOfEtcd36: true),
        new("is leader", status => V3Output.Bool(status.Leader == status.Header.MemberId)),
        new("is learner", status => V3Output.Bool(status.IsLearner)),
        new("raft term", status => $"{status.RaftTerm}"),
        new("raft index", status => $"{status.RaftIndex}"),
        new("raft applied index", status => $"{status.RaftAppliedIndex}"),
        new("errors", status => string.Join(", ", status.Errors)),
        new("downgrade target version", status => status.DowngradeInfo?.TargetVersion ?? "", IsOfEtcd36: true),
        new("downgrade enabled", status => V3Output.Bool(status.DowngradeInfo is { Enabled: true }), IsOfEtcd36: true),
    ];

    public static V3Report Of(List<(string Endpoint, StatusResponse Response)> all, bool isAlwaysWide)
    {
        var isWide = isAlwaysWide || all.Exists(one => one.Response.DowngradeInfo is not null || one.Response.StorageVersion.Length > 0);
        var columns = Array.FindAll(StatusColumns, column => isWide || !column.IsOfEtcd36);
        var table = new TextTable(
            ["endpoint", .. columns.Select(column => column.Heading)],
            [.. all.Select(one => (string[])[one.Endpoint, .. columns.Select(column => column.Cell(one.Response))])]);
        return V3Report.OfTable(table) with
        {
            Fields = output => all.ForEach(one => PrintFields(output, one.Endpoint, one.Response, isWide)),
            Json = () => all.Select(one => new GoJsonObject().Text("Endpoint", one.Endpoint).Object("Status", JsonOf(one.Response))),
        };
    }

    public static V3Report Of(List<(string Endpoint, HashKVResponse Response)> all, bool isAlwaysWide)
    {
        var isWide = isAlwaysWide || all.Exists(one => one.Response.HashRevision != 0);
        var table = new TextTable(
            Shown("endpoint", "hash", "hash revision"),
            [.. all.Select(one => Shown(one.Endpoint, $"{one.Response.Hash}", $"{one.Response.HashRevision}"))]);
        return V3Report.OfTable(table) with
        {
            Fields = output => all.ForEach(one =>
            {
                output.Header(one.Response.Header);
                output.QuotedField("Endpoint", one.Endpoint);
                output.Field("Hash", one.Response.Hash);
                if (isWide)
                {
                    output.Field("HashRevision", one.Response.HashRevision);
                }

                output.Line("");
            }),
            Json = () => all.Select(one => new GoJsonObject().Text("Endpoint", one.Endpoint).Object(
                "HashKV",
                V3Report.JsonWith(one.Response.Header).Number("hash", one.Response.Hash)
                    .Number("compact_revision", one.Response.CompactRevision).Number("hash_revision", one.Response.HashRevision))),
        };

        string[] Shown(params string[] cells) => isWide ? cells : cells[..^1];
    }

    private static long UnusedPercent(StatusResponse status) => status.DbSize > 0 ? 100 - (status.DbSizeInUse * 100 / status.DbSize) : 0;

    private static void PrintFields(V3Output output, string endpoint, StatusResponse status, bool isWide)
    {
        output.Header(status.Header);
        output.QuotedField("Version", status.Version);
        if (isWide)
        {
            output.QuotedField("StorageVersion", status.StorageVersion);
        }

        output.Field("DBSize", status.DbSize);
        if (isWide)
        {
            output.Field("DBSizeInUse", status.DbSizeInUse);
            output.Field("DBSizeQuota", status.DbSizeQuota);
        }

        output.Field("Leader", status.Leader);
        output.Field("IsLearner", status.IsLearner);
        output.Field("RaftIndex", status.RaftIndex);
        output.Field("RaftTerm", status.RaftTerm);
        output.Field("RaftAppliedIndex", status.RaftAppliedIndex);
        output.Field("Errors", $"[{string.Join(' ', status.Errors)}]");
        output.QuotedField("Endpoint", endpoint);
        if (isWide)
        {
            output.QuotedField("DowngradeTargetVersion", status.DowngradeInfo?.TargetVersion ?? "");
            output.Field("DowngradeEnabled", status.DowngradeInfo is { Enabled: true });
        }

        output.Line("");
    }

    private static GoJsonObject JsonOf(StatusResponse status) => V3Report.JsonWith(status.Header)
        .Text("version", status.Version).Number("dbSize", status.DbSize).Number("leader", status.Leader)
        .Number("raftIndex", status.RaftIndex).Number("raftTerm", status.RaftTerm).Number("raftAppliedIndex", status.RaftAppliedIndex)
        .List("errors", status.Errors).Number("dbSizeInUse", status.DbSizeInUse)
        .Flag("isLearner", status.IsLearner).Text("storageVersion", status.StorageVersion).Number("dbSizeQuota", status.DbSizeQuota)
        .Object(
            "downgradeInfo",
            status.DowngradeInfo is { } downgrade
                ? new GoJsonObject().Flag("enabled", downgrade.Enabled).Text("targetVersion", downgrade.TargetVersion)
                : null);

    private sealed record StatusColumn(string Heading, Func<StatusResponse, string> Cell, bool IsOfEtcd36 = false);
}
