using Netcd.Ctl.CommandLine;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft;

namespace Netcd.Ctl.Recovery;

/// <summary>The data directory that a command reads: <c>--data-dir</c> and <c>--wal-dir</c>.</summary>
internal static class Source
{
    public static PhysicalFileSystem Files { get; } = new();

    /// <exception cref="CommandException">There is no such directory, or this user may not read it.</exception>
    public static DataDirectoryOptions Of(Invocation call)
    {
        var path = Optional(call, "data-dir")
            ?? throw new CommandException(ExitCode.BadArguments, "Error:  --data-dir is missing: the data directory of a member, or a backup");
        var options = new DataDirectoryOptions { Path = path, WalPath = Optional(call, "wal-dir"), LeavesV3DataUntouched = true };
        var reader = new DirectoryReader(Files, options);
        RequireRights(reader);
        return new[] { reader.Snapshots, reader.Wal }.FirstOrDefault(part => !Directory.Exists(part)) is { } missing
            ? throw new CommandException(
                ExitCode.BadArguments,
                $"Error:  {path} is no data directory of a member: there is no {missing}. Name the directory that has \"member\" in it, and --wal-dir if the member has one.")
            : options;
    }

    /// <summary>Reads a directory, and tells a person at a terminal how far that is.</summary>
    public static DirectoryReader ReaderOf(Invocation call, DataDirectoryOptions options) =>
        new(call.Console.HasScreen ? new ShownFiles(Files, call.Console) : Files, options);

    /// <summary>Files that a user may not read look like damaged or missing ones, whose remedies would do harm.</summary>
    /// <exception cref="CommandException">There is such a file.</exception>
    public static void RequireRights(DirectoryReader reader)
    {
        try
        {
            foreach (var part in new[] { reader.Snapshots, reader.Wal }.Where(Files.DirectoryExists))
            {
                foreach (var name in Files.List(part))
                {
                    Files.Open(Path.Combine(part, name), FileUse.Observe).Dispose();
                }
            }
        }
        catch (DiskFailedException refused) when (refused.Error == DiskError.Denied)
        {
            throw new CommandException(
                ExitCode.BadArguments, $"Error:  this user may not read {refused.File}. Run the command as root, or as the user that the member runs as.");
        }
        catch (DiskFailedException)
        {
            // A member that runs has removed the file, or the command itself will say what is wrong with it.
        }
    }

    /// <summary>The flag's text; null if it is not given.</summary>
    public static string? Optional(Invocation call, string flag) => call.Flags.Text(flag) is { Length: > 0 } text ? text : null;

    /// <summary>The value of <c>--dialect</c>.</summary>
    /// <exception cref="CommandException">There is no such dialect.</exception>
    public static Dialect DialectOf(Invocation call) => call.Flags.Text("dialect") switch
    {
        "2.3" => Dialect.Etcd23,
        "3.4" => Dialect.Etcd34,
        var other => throw new CommandException(ExitCode.BadArguments, $"Error:  --dialect is 2.3 or 3.4, not {other}"),
    };
}
