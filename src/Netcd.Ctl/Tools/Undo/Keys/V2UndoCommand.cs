using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Past;
using Netcd.Server.Backup.Archive;
using Netcd.Store.V2.Tree;

namespace Netcd.Ctl.Tools.Undo.Keys;

/// <summary>The undo of a v2 key or directory. It makes every check before the first write.</summary>
internal sealed class V2UndoCommand(Invocation call, NetcdV3Client v3, NetcdClientOptions options, byte[] prefix, UndoReport report)
    : IDisposable
{
    private (V2Session Cluster, V2Undo Undo, ulong Index)? _start;

    /// <inheritdoc cref="V2Undo.ReadStartAsync"/>
    public async Task<ulong> ReadStartAsync()
    {
        var cluster = await V2Session.OpenAsync(call, options);
        var undo = new V2Undo(cluster.Client, prefix, report);
        _start = (cluster, undo, await undo.ReadStartAsync());
        return _start.Value.Index;
    }

    public async Task<int> RunAsync(BackupSource source, PointInTime pointInTime)
    {
        var (cluster, undo, index) = _start ?? throw new InvalidOperationException("The start was not read.");
        var (point, time, wanted) = (source.Point, pointInTime.Time ?? source.State.Point.Time, source.ReadV2(prefix));
        if (!call.Flags.Switch("other-cluster") && !await UndoOrigin.IsOwnV2Async(source, options, undo.TopKey, index)
            && !await SharesV3KeysAsync(source))
        {
            UndoOrigin.Refuse(report, source);
        }

        if (wanted is null && !undo.ExistedAtStart)
        {
            throw UndoReport.NeverExisted(source, undo.TopKey);
        }

        if (call.Flags.Switch("exact") && (wanted is { Value: null } || undo.IsDirectory))
        {
            throw CommandException.Usage(
                $"--exact takes one key, and {undo.TopKey} is a directory. To put back all of it, leave out --exact");
        }

        var latest = await ReadLatestAsync(source);
        await UndoSpace.RequireAsync(
            call, cluster.Client, $"{undo.TopKey.TrimEnd('/')}/", report, room => report.RehearseAsync(room.Add, UndoAsync));
        await UndoAsync();
        return report.Finish(point, lastStep: null);

        Task UndoAsync() => undo.RunAsync(wanted, latest, time);
    }

    public void Dispose() => _start?.Cluster.Dispose();

    /// <summary>A cluster that was restored from a snapshot file has no v2 keys to compare.</summary>
    private async Task<bool> SharesV3KeysAsync(BackupSource source)
    {
        try
        {
            return source.State.Span.Last.Revision > 1 && await UndoOrigin.IsOwnV3Async(source, v3, prefix);
        }
        catch (NetcdV3Exception)
        {
            return false; // It serves no v3, or not to this user.
        }
    }

    /// <summary>The cluster lists no hidden keys, so their names come from the end of the backup.</summary>
    private async Task<StoreNode?> ReadLatestAsync(BackupSource source)
    {
        if (!source.IsCurrent)
        {
            report.Note("Hidden keys that were created after the kept point are left alone.");
            return null;
        }

        try
        {
            await source.MoveToAsync(new PointInTime(), cluster: null);
            return source.ReadV2(prefix);
        }
        catch (ArchiveException damage)
        {
            report.Note($"Hidden keys that were created after that point in time are left alone. {damage.Message}");
            return null;
        }
    }
}
