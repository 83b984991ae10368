using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Recovery;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A snapshot that a command saves for its own use. It has all secrets of the cluster, so it is private and short-lived.</summary>
internal sealed class TemporarySnapshot(Terminal console) : IDisposable
{
    private readonly string _path = Path.Combine(ArchiveSession.ScratchFolder, $"netcdctl-{Guid.NewGuid():N}.db");
    private SnapshotSource? _source;

    /// <summary>Returns the snapshot, which the first call saves.</summary>
    /// <exception cref="CommandException">It cannot be saved, or the user has interrupted that.</exception>
    public async Task<SnapshotSource> OpenAsync(NetcdV3Client client)
    {
        if (_source is null)
        {
            await SaveAsync(client);
            _source = new SnapshotSource(_path, skipsHashCheck: false, SourceDirectory.FilesFor(console));
            if (!OperatingSystem.IsWindows())
            {
                File.Delete(_path); // The open file stays readable, and is gone however the process ends.
            }

            _source.Open(hashesBesideRead: false);
        }

        return _source;
    }

    public void Dispose()
    {
        _source?.Dispose();
        if (File.Exists(_path))
        {
            File.Delete(_path);
        }
    }

    private async Task SaveAsync(NetcdV3Client client)
    {
        using var stop = new CtrlCHandler { HandlesSigterm = true };
        try
        {
            using var file = OutputFile.Create(_path);
            using var step = console.Progress.Begin("saving a snapshot", ProgressUnit.Bytes, total: null);
            await client.Maintenance.SnapshotWithProgressAsync(file.Stream, step.Set, stop.Token);
            file.Commit();
        }
        catch (OperationCanceledException)
        {
            throw CommandException.Usage("interrupted. Nothing was changed");
        }
        catch (Exception failure) when (failure is NetcdV3Exception || OutputFile.IsFailure(failure))
        {
            throw CommandException.Usage(
                $"the temporary snapshot cannot be saved: {SingleLine.Escape(failure.Message.TrimEnd('.'))}. Nothing was changed. "
                    + "Run \"netcdctl snapshot save undo.db\" as a user with the role root, and add --snapshot undo.db to this command");
        }
    }
}
