using Netcd.Ctl.Output;
using Netcd.Platform;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>The directory of <c>--dir</c>: a folder for the CAs, and one for each member and client. All in it is private.</summary>
internal sealed class CertDirectory(string path) : IDisposable
{
    /// <summary>No member's or client's folder starts with a dot.</summary>
    private const string Staging = ".part";

    private IDisposable? _lock;

    public string Cas { get; } = Path.Combine(path, "ca");

    public string Members { get; } = Path.Combine(path, "members");

    public string Clients { get; } = Path.Combine(path, "clients");

    /// <summary>Returns the folders of the members or of the clients.</summary>
    public static IReadOnlyList<string> FoldersIn(string parent) => Directory.Exists(parent)
        ? [.. Directory.GetDirectories(parent).Where(folder => !Path.GetFileName(folder).StartsWith('.')).Order(StringComparer.Ordinal)]
        : [];

    /// <summary>Returns the folder for a new member or client. Case does not count, since it does not on Windows and macOS.</summary>
    public static string NewFolderIn(string parent, string name)
    {
        var folder = Path.Combine(parent, FolderName.Of(name));
        return FoldersIn(parent).FirstOrDefault(other => other.Equals(folder, StringComparison.OrdinalIgnoreCase)) is { } existing
            ? throw CommandException.Usage($"{existing} exists. Renew it with \"cert renew\", or delete it first to get new keys")
            : folder;
    }

    /// <summary>Creates and locks a directory that has no CAs yet. It may have other files.</summary>
    public void Create()
    {
        SystemFiles.Current.CreatePrivateDirectory(path);
        Lock();
        if (Array.Find([Cas, Members, Clients], Path.Exists) is { } existing)
        {
            throw CommandException.Usage(
                $"{existing} exists, and nothing was changed. Use \"cert add-member\" or \"cert renew\", or another --dir for new CAs");
        }
    }

    /// <summary>Locks a directory that has CAs.</summary>
    public void Open()
    {
        if (!Directory.Exists(Cas))
        {
            throw CommandException.Usage($"there are no CAs in {Cas}. Give the directory of \"cert init\" with --dir");
        }

        Lock();
    }

    /// <summary>Loads a CA that all members trust. A certificate from another would be of no use.</summary>
    public SigningCa LoadCa(CertKind kind, DateTimeOffset now)
    {
        var ca = SigningCa.Load(Cas, kind, now);
        foreach (var file in FoldersIn(Members).Select(folder => Path.Combine(folder, kind.File)).Where(File.Exists))
        {
            ca.RequireTrustIn(file);
        }

        return ca;
    }

    /// <summary>Writes new folders. Each gets its name when all are complete.</summary>
    public void Publish(IReadOnlyList<CertFolder> folders)
    {
        var staging = Path.Combine(path, Staging);
        try
        {
            DeleteIfExists(staging); // That of a run that was killed.
            SystemFiles.Current.CreatePrivateDirectory(staging);
            foreach (var (index, folder) in folders.Index())
            {
                var staged = Path.Combine(staging, $"{index}");
                SystemFiles.Current.CreatePrivateDirectory(staged);
                Write(folder, name => OutputFile.Create(Path.Combine(staged, name)));
            }

            foreach (var (index, folder) in folders.Index())
            {
                var parent = Path.GetDirectoryName(folder.Path) ?? path;
                SystemFiles.Current.CreatePrivateDirectory(parent);
                SystemFiles.Current.Rename(Path.Combine(staging, $"{index}"), folder.Path);
                SystemFiles.Current.SyncDirectory(parent);
            }

            SystemFiles.Current.SyncDirectory(path);
        }
        finally
        {
            DeleteIfExists(staging);
        }
    }

    /// <summary>Replaces files one by one. Each keeps its owner and mode, because a running member may have to read it.</summary>
    public static void Replace(CertFolder folder) => Write(folder, name => OutputFile.Open(Path.Combine(folder.Path, name)));

    public void Dispose() => _lock?.Dispose();

    private void Lock() =>
        _lock = SystemFiles.Current.TryLockDirectory(path) ?? throw CommandException.Usage($"another command is working in {path}");

    private static void Write(CertFolder folder, Func<string, OutputFile> open)
    {
        foreach (var (name, content) in folder.Files)
        {
            using var file = open(name);
            file.Stream.Write(content);
            file.Commit();
        }
    }

    private static void DeleteIfExists(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
