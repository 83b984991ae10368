using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Server.Backup;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The data directory that a command reads, from <c>--data-dir</c> and <c>--wal-dir</c>.</summary>
internal static class SourceDirectory
{
    public static PhysicalFileSystem Files { get; } = DataCopy.Files;

    /// <exception cref="CommandException">The directory does not exist, or this user may not read it.</exception>
    public static DataDirectoryOptions Of(Invocation call)
    {
        var path = Optional(call, "data-dir")
            ?? throw CommandException.Error(ExitCode.BadArguments, "--data-dir is missing: the data directory of a member, or a backup");
        var options = new DataDirectoryOptions { Path = path, WalPath = Optional(call, "wal-dir"), LeavesV3DataUntouched = true };
        var reader = new DirectoryReader(Files, options);
        RequireReadable(reader);
        return new[] { reader.Snapshots, reader.Wal }.FirstOrDefault(part => !Directory.Exists(part)) is { } missing
            ? throw CommandException.Error(
                ExitCode.BadArguments,
                $"{path} is not a member's data directory: there is no {missing}. Name the directory that has \"member\" in it, "
                    + $"and --wal-dir if the member has one.")
            : options;
    }

    /// <summary>Creates a reader that shows its progress on a terminal.</summary>
    public static DirectoryReader ReaderOf(Terminal console, DataDirectoryOptions options) => new(FilesFor(console), options);

    /// <summary>Returns a file system that shows the progress of reads on a terminal.</summary>
    public static IFileSystem FilesFor(Terminal console) =>
        console.IsErrorTerminal ? new ProgressFileSystem(Files, console.Progress) : Files;

    /// <summary>
    /// Checks that all files are readable. Otherwise they would look corrupt or missing, and the remedies for that would do harm.
    /// </summary>
    /// <exception cref="CommandException">This user may not read a file.</exception>
    public static void RequireReadable(DirectoryReader reader)
    {
        try
        {
            foreach (var part in new[] { reader.Snapshots, reader.Wal }.Where(Files.DirectoryExists))
            {
                foreach (var name in Files.List(part))
                {
                    Files.Open(Path.Combine(part, name), FileOpenMode.Observe).Dispose();
                }
            }
        }
        catch (DiskFailedException refused) when (refused.Error == DiskError.Denied)
        {
            throw CommandException.Error(
                ExitCode.BadArguments,
                $"this user may not read {refused.File}. Run the command as root, or as the user that the member runs as.");
        }
        catch (DiskFailedException)
        {
            // A running member has removed the file, or the command itself will report the problem.
        }
    }

    /// <summary>Returns the value of a flag, or null if it is not given.</summary>
    public static string? Optional(Invocation call, string flag) => call.Flags.Text(flag) is { Length: > 0 } text ? text : null;

    /// <summary>Parses <c>--dialect</c>.</summary>
    /// <exception cref="CommandException">The dialect is unknown.</exception>
    public static Dialect DialectOf(Invocation call) => call.Flags.Text("dialect") switch
    {
        "2.3" => Dialect.Etcd23,
        "3.4" => Dialect.Etcd34,
        var other => throw CommandException.Error(ExitCode.BadArguments, $"--dialect is 2.3 or 3.4, not {other}"),
    };
}
