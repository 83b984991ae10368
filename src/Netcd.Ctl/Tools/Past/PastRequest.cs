using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Past;

/// <summary>What a command asks of the past: the source, the points in time and the API. All rules on those flags are here.</summary>
/// <param name="Call">The invocation.</param>
/// <param name="Point">The end of the source if none is chosen.</param>
/// <param name="Later">The second point in time of <c>diff</c>.</param>
/// <param name="Period">That of <c>archive changes</c>.</param>
internal sealed record PastRequest(
    Invocation Call, PointInTime Point, PointInTime Later, (DateTimeOffset? Since, DateTimeOffset? Until) Period)
{
    private static readonly string[] FlagsOfV3 =
        ["namespace", "all-namespaces", "only", "selector", "manifests", "allow-conflicts", "to-snapshot"];

    /// <summary>Null if the source is to decide.</summary>
    public EtcdApi? Api { get; init; }

    /// <summary>Whether the source is a backup or a snapshot file, which are read without a cluster.</summary>
    public bool NamesCopy => BackupFlag is not null || Call.Flags.Has("snapshot");

    /// <summary>An empty URL, as from an unset variable, must not choose another source.</summary>
    private string? BackupFlag =>
        ArchiveFlags.Source.Append(ArchiveFlags.Kept).Select(static flag => flag.Name).FirstOrDefault(Call.Flags.Has);

    /// <summary>For a command that always reads the past. The variables name its source, unless a flag does.</summary>
    /// <exception cref="CommandException">The flags do not fit together.</exception>
    public static PastRequest Parse(Invocation call)
    {
        if (!call.Flags.Has("snapshot"))
        {
            ArchiveFlags.ApplyVariables(call);
        }

        return ParseFlags(call);
    }

    /// <summary>For <c>get</c> and <c>export</c>, which read the present unless a flag asks for the past.</summary>
    /// <inheritdoc cref="Parse" path="/exception"/>
    public static PastRequest ParseOrPresent(Invocation call) => PastFlags.OfBackup.AreGiven(call) ? Parse(call) : ParseFlags(call);

    private static PastRequest ParseFlags(Invocation call)
    {
        var flags = call.Flags;
        var (since, until) = (TimeArgument.Of(call, "since"), TimeArgument.Of(call, "until"));
        var point = ArchiveFlags.PointInTimeOf(call);
        var later = new PointInTime { Time = TimeArgument.Of(call, "to-at"), Revision = ArchiveFlags.RevisionOf(call, "to-revision") };
        var request = new PastRequest(call, point, later, (since, until));
        var ofBackup = request.BackupFlag;
        var ofV3 = Array.Find(FlagsOfV3, flag => flags.Has(flag) && flags.Text(flag) != "false");
        var files = Array.FindAll(["snapshot", "to-snapshot"], flags.Has);
        var problem = ofBackup is not null && flags.Has("snapshot") ? $"--snapshot cannot be combined with --{ofBackup}"
            : Array.Find(files, flag => flags.Text(flag) == "") is { } empty ? $"--{empty} needs a file from \"netcdctl snapshot save\""
            : files is [] && flags.Has("skip-hash-check") && flags.Switch("skip-hash-check") ? "--skip-hash-check needs --snapshot"
            : call.Api == EtcdApi.V2 && ofBackup is null ? "--backup-url is missing: only a continuous backup has old v2 keys"
            : call.Api == EtcdApi.V2 && ofV3 is not null ? $"--{ofV3} cannot be combined with --api v2"
            : later is { Time: not null, Revision: not null } ? "give only one of --to-at and --to-revision"
            : (since ?? until) is not null && ofBackup is null
                ? "--since and --until need --backup-url or NETCDCTL_BACKUP_URL: only a continuous backup has times"
            : flags.Has("prefix") && flags.Has("exact") && flags.Switch("prefix") && flags.Switch("exact")
                ? "give only one of --prefix and --exact"
            : until < since ? "--until is before --since"
            : null;
        return problem is not null
            ? throw CommandException.Usage(problem)
            : request with { Api = call.Api ?? (ofBackup is null || ofV3 is not null ? EtcdApi.V3 : ApiChoice.OfVariable(call.Variables)) };
    }

    /// <summary>For a command that has no use for the present. A snapshot file and a kept point are points in time too.</summary>
    public void RequirePoint()
    {
        if (!Point.IsChosen && !Call.Flags.Has("snapshot") && ArchiveFlags.KeptOf(Call) is null)
        {
            throw CommandException.Usage(
                "give the point in time with --at, --revision or --snapshot; \"netcdctl archive changes\" helps to find it");
        }
    }

    /// <summary>Returns the API that was asked for, or else the one in which the source has keys there. Null if it has none.</summary>
    public EtcdApi? FindApi(PastSource source, V3KeyRange range) => Api ?? source.ListApis(range) switch
    {
        [] => null,
        [var only] => only,
        _ => throw CommandException.Usage(
            $"{source.Name} has such keys in both APIs at {source.Point}, so it is unclear which are meant. Give --api 2 or --api 3"),
    };

    /// <summary>Runs a command on the source, which it has to open, and reports what cannot be read as its error.</summary>
    /// <param name="cluster">May be null if the request <see cref="NamesCopy">names a copy</see>.</param>
    /// <param name="prefix">The user may read this key.</param>
    /// <param name="run">The command.</param>
    public async Task<int> UseSourceAsync(NetcdV3Client? cluster, byte[] prefix, Func<PastSource, Task<int>> run)
    {
        try
        {
            return await (BackupFlag is not null
                ? ArchiveSession.RunAsync(Call, session => UseAsync(new BackupSource(Call, session, asksCluster: cluster is not null)))
                : UseAsync(OpenSnapshot("snapshot") ?? new ClusterSource(cluster!, V3KeyRange.Prefix(prefix).Key, Call.Console)));
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw CommandException.Error(ExitCode.BadArguments, problem.Message);
        }

        async Task<int> UseAsync(PastSource source)
        {
            using (source)
            {
                return await run(source);
            }
        }
    }

    /// <summary>The same for a source that is open, and at the point in time.</summary>
    public Task<int> ReadAsync(NetcdV3Client? cluster, byte[] prefix, Func<PastSource, Task<int>> run) =>
        UseSourceAsync(cluster, prefix, async source =>
        {
            await source.OpenAsync(note: null);
            await source.MoveToAsync(Point, cluster: null);
            return await run(source);
        });

    /// <summary>Returns the file that a flag names; null without the flag.</summary>
    public PastSource? OpenSnapshot(string flag) => !Call.Flags.Has(flag) ? null
        : new SnapshotSource(Call.Flags.Text(flag), Call.Flags.Switch("skip-hash-check"), SourceDirectory.FilesFor(Call.Console));
}
