using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Server.Backup;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Opens a snapshot file or a <c>db</c> for a command of etcdutl, and reports failures in its words.</summary>
internal static class DatabaseFile
{
    /// <exception cref="CommandException">The file is missing or corrupt.</exception>
    public static T Read<T>(string path, IFileSystem files, Func<BoltFile, T> read)
    {
        if (!Path.Exists(path))
        {
            throw V3Exit.Fail($"stat {path}: no such file or directory");
        }

        try
        {
            DirectoryReader.RequireNoRepairOf(files, path);
            using var file = files.Open(path, FileOpenMode.Observe);
            return CompressedFileException.FindFormat(file) is { } format
                ? throw V3Exit.Fail(new CompressedFileException(path, format).Message)
                : read(new BoltFile(file));
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw V3Exit.Fail($"invalid database\n{problem.Message}");
        }
    }
}
