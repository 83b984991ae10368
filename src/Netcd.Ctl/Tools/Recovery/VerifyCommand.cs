using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Checking;
using Netcd.Disk.Reading;
using Netcd.Mvcc.Persistence;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Repair;
using Netcd.Store.V2;
using Netcd.Store.V2.Persistence;
using Netcd.Wire;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>
/// The <c>verify</c> command: reads a whole data directory or snapshot file, and reports the location and remedy of each fault.
/// </summary>
internal static class VerifyCommand
{
    private const string RestoreOrRejoin =
        "Run \"netcdctl recover\" or, if the other members are healthy, remove this one from the cluster and add it again "
            + "with an empty directory. Without any other copy, \"netcdctl repair --salvage\" saves what is intact.";

    public static async Task<int> RunAsync(Invocation call)
    {
        if (SourceDirectory.Optional(call, "snapshot") is { } snapshot)
        {
            return CheckSavedSnapshot(call, snapshot);
        }

        var options = SourceDirectory.Of(call);
        var reader = SourceDirectory.ReaderOf(call.Console, options);
        var faults = CheckSnapshots(call, reader) + CheckLog(call, reader, options, out var hasLog);
        faults += await CheckBackendAsync(call, reader, hasLog);
        var result = faults == 0
            ? $"{options.Path} is whole."
            : $"{options.Path} has {(faults == 1 ? "a fault" : $"{faults} faults")}. Nothing was changed.";
        ResultPrinter.Print(call, result, json =>
        {
            json.WriteString("directory", options.Path);
            json.WriteNumber("faults", faults);
        });
        return faults == 0 ? ExitCode.Success : ExitCode.ClusterNotHealthy;
    }

    /// <summary>Checks the hash of a snapshot file, and loads it as a member would.</summary>
    /// <returns>The exit code.</returns>
    private static int CheckSavedSnapshot(Invocation call, string path)
    {
        const string Advice = "Take another snapshot, or use an older one.";
        if (SourceDirectory.Optional(call, "data-dir") is not null || !File.Exists(path))
        {
            throw new CommandException(
                ExitCode.BadArguments,
                File.Exists(path) ? "Error:  give --snapshot or --data-dir, not both" : $"Error:  {path} is no file");
        }

        try
        {
            using var snapshot = SavedSnapshot.Open(path, SourceDirectory.FilesFor(call.Console));
            snapshot.RequireValidHash();
            StorageVersion.RequireKnown(SourceDirectory.Files, path);
            var buckets = snapshot.BucketsToRestore();
            StoredBuckets.Load(buckets, MvccLoader.Buckets);
            var contents = V3Contents.Read(buckets);
            ResultPrinter.Print(call, $"{path} is whole: {contents}. A snapshot has no v2 keys.", json =>
            {
                json.WriteString("file", path);
                contents.Write(json);
                json.WriteNumber("faults", 0);
            });
            return ExitCode.Success;
        }
        catch (CompressedFileException compressed)
        {
            throw CommandException.Error(ExitCode.ClusterNotHealthy, compressed.Message);
        }
        catch (DataDirectoryException damage)
        {
            Report(call, path, offset: null, $"it {damage.Problem}", Advice);
        }
        catch (UnknownFormatException newer)
        {
            Report(call, newer);
        }
        catch (Exception damage) when (DataCopy.IsDataError(damage))
        {
            Report(call, path, offset: null, damage.Message, Advice);
        }

        return ExitCode.ClusterNotHealthy;
    }

    private static int CheckSnapshots(Invocation call, DirectoryReader reader)
    {
        const string Advice =
            "At startup, netcd skips it and uses an older one. If the log below is intact, nothing is lost: move the file away, and "
                + "check the device.";
        var faults = 0;
        foreach (var file in reader.SnapshotFiles)
        {
            try
            {
                var snapshot = reader.ReadSnapshot(file);
                var store = V2Store.Load(snapshot.OpenData());
                ResultPrinter.Print(
                    call, $"{file}: whole, snapshot {snapshot.Metadata.Id} of the store at index {store.CurrentIndex}", json =>
                {
                    json.WriteString("file", file);
                    json.WriteString("snapshot", $"{snapshot.Metadata.Id}");
                    json.WriteNumber("index", store.CurrentIndex);
                });
            }
            catch (SnapshotCorruptException damage)
            {
                faults += Report(call, damage.File, damage.Offset, damage.Problem, Advice);
            }
            catch (V2StoreFormatException damage)
            {
                faults += Report(
                    call, file, offset: null, $"its checksum is valid, but it is not a store snapshot: {damage.Message}", Advice);
            }
            catch (IOException failure)
            {
                faults += failure is UnknownFormatException
                    ? Report(call, failure)
                    : Report(call, file, offset: null, failure.Message, Advice);
            }
        }

        return faults;
    }

    /// <param name="call">The command invocation, which prints the result.</param>
    /// <param name="reader">Reads the data directory.</param>
    /// <param name="options">The paths of the data directory.</param>
    /// <param name="hasLog">Whether all entries can be read.</param>
    private static int CheckLog(Invocation call, DirectoryReader reader, DataDirectoryOptions options, out bool hasLog)
    {
        hasLog = false;
        try
        {
            var stored = reader.Read();
            var (content, faults) = (stored.Content, 0);
            var start = content.Snapshot?.Id ?? EntryId.Zero;
            foreach (var entry in content.Entries)
            {
                faults += CheckEntry(call, reader, entry);
            }

            hasLog = faults == 0;
            if (stored.Torn is { } torn)
            {
                var wal = options.WalPath is null ? "" : $" --wal-dir {options.WalPath}";
                faults += Report(
                    call, torn.File, torn.Offset, torn.Problem!, // Always set for a torn write.
                    "A crash cut off this write, which was never acknowledged. netcd repairs it when it starts; for etcd, run: "
                    + $"netcdctl repair --data-dir {options.Path}{wal}");
            }

            var summary = $"{reader.Wal}: member {content.Metadata.Member} of "
                + $"cluster {content.Metadata.Cluster}, {content.Entries.Count} entries after "
                + $"snapshot {start}, committed up to {content.State.Commit}";
            ResultPrinter.Print(call, summary, json =>
            {
                json.WriteString("file", reader.Wal);
                json.WriteString("member", $"{content.Metadata.Member}");
                json.WriteString("cluster", $"{content.Metadata.Cluster}");
                json.WriteNumber("entries", content.Entries.Count);
                json.WriteNumber("commit", content.State.Commit);
            });
            return faults;
        }
        catch (IOException problem)
        {
            return Report(call, problem);
        }
    }

    private static int CheckEntry(Invocation call, DirectoryReader reader, Entry entry)
    {
        try
        {
            _ = EntryFormatter.Format(entry);
            return 0;
        }
        catch (WireFormatException malformed)
        {
            return Report(
                call, reader.Wal, offset: null, $"the checksum of entry {entry.Id} is right, but it holds no request: {malformed.Message}",
                RestoreOrRejoin);
        }
    }

    /// <summary>Reads the v3 data as a backup does, and decodes every pair.</summary>
    private static async Task<int> CheckBackendAsync(Invocation call, DirectoryReader reader, bool hasLog)
    {
        try
        {
            if (!hasLog)
            {
                using var alone = File.Exists(reader.Backend)
                    ? StoredV3Data.Open(SourceDirectory.FilesFor(call.Console), reader.Backend)
                    : null;
                V3Contents.Read(alone?.Buckets ?? []);
                return 0;
            }

            return await V3Data.UseAsync(reader, withoutV3: false, (_, v3) =>
            {
                var contents = V3Contents.Read(v3.Buckets);
                if (v3.Buckets.Count > 0)
                {
                    ResultPrinter.Print(call, $"{reader.Backend}: whole, v3 keys up to entry {v3.Index}\n  It has {contents}.", json =>
                    {
                        json.WriteString("file", reader.Backend);
                        json.WriteNumber("index", v3.Index);
                        contents.Write(json);
                    });
                }

                return 0;
            });
        }
        catch (IOException problem)
        {
            return ReportBackend(call, reader, problem);
        }
        catch (Exception malformed) when (DataCopy.IsDataError(malformed))
        {
            return Report(call, reader.Backend, offset: null, $"the v3 data cannot be read: {malformed.Message}", RestoreOrRejoin);
        }
    }

    /// <summary>Reports every damaged page with its keys. Beside a running member, pages move, so only the first is certain.</summary>
    private static int ReportBackend(Invocation call, DirectoryReader reader, IOException problem)
    {
        if (Damage.Of(problem) is not { Part: DamagedPart.Backend, Offset: { } offset } || !File.Exists(reader.Backend))
        {
            return Report(call, problem);
        }

        var files = SourceDirectory.FilesFor(call.Console);
        var places = BackendCheck.Run(files, reader.Backend);
        var again = BackendCheck.Run(files, reader.Backend).Select(static place => place.Offset).ToHashSet();
        var advice = "Check the device. A member with peers repairs itself from them. Otherwise run \"netcdctl recover\", or save what is "
            + "intact: " + DamageAdvice.SalvageCommand(call.Flags.Text("data-dir"), SourceDirectory.Optional(call, "wal-dir"));
        var faults = places.Where(place => place.Offset == offset || again.Contains(place.Offset))
            .Sum(place => Report(call, place.File, place.Offset, place.Problem, $"{place.DescribeKeys()} {advice}".TrimStart()));
        return faults > 0 ? faults : Report(call, problem);
    }

    private static int Report(Invocation call, IOException problem) => problem switch
    {
        WalCorruptException damage => Report(call, damage.File, damage.Offset, damage.Problem, RestoreOrRejoin),
        DataDirectoryException damage => Report(call, damage.Path, offset: null, $"it {damage.Problem}", damage.Advice),
        DiskFailedException failure =>
            Report(call, failure.File, failure.Offset, $"{failure.Operation} failed, {failure.Cause}", RestoreOrRejoin),
        _ => throw CommandException.Error(ExitCode.ClusterNotHealthy, problem.Message),
    };

    private static int Report(Invocation call, string file, long? offset, string problem, string advice)
    {
        var place = offset is null || problem.Contains($"byte {offset} ", StringComparison.Ordinal) ? file : $"{file}, byte {offset}";
        ResultPrinter.Print(call, $"{place}: {problem}.\n  {advice}", json =>
        {
            json.WriteString("file", file);
            if (offset is { } position)
            {
                json.WriteNumber("offset", position);
            }

            json.WriteString("problem", problem);
            json.WriteString("advice", advice);
        });
        return 1;
    }
}
