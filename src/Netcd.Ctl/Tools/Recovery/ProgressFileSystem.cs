using Netcd.Ctl.Output.Progress;
using Netcd.Disk.Files;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>A file system decorator that shows the reading of a large file as a part of the current step.</summary>
/// <remarks>It also forwards the methods that have a default, or a command would work differently on a terminal.</remarks>
internal sealed class ProgressFileSystem(IFileSystem files, ProgressLine line) : IFileSystem
{
    private readonly Lock _gate = new();
    private FilePasses? _passes;

    public IFile Open(string path, FileOpenMode use) => new ProgressFile(files.Open(path, use), this);

    public bool FileExists(string path) => files.FileExists(path);

    public bool DirectoryExists(string path) => files.DirectoryExists(path);

    public void CreateDirectory(string path) => files.CreateDirectory(path);

    public IReadOnlyList<string> List(string path) => files.List(path);

    public void Rename(string from, string to) => files.Rename(from, to);

    public void DeleteFile(string path) => files.DeleteFile(path);

    public void DeleteIfEmpty(string directory) => files.DeleteIfEmpty(directory);

    public void CopyAccess(string original, string path) => files.CopyAccess(original, path);

    public void MakePrivate(string path) => files.MakePrivate(path);

    public RetiredFile? Retire(string path) => files.Retire(path);

    public IDisposable? TryLockDirectory(string path) => files.TryLockDirectory(path);

    public long FreeBytes(string directory) => files.FreeBytes(directory);

    public IReadOnlyList<string> ListMountPoints(string path) => files.ListMountPoints(path);

    public long? MeasurePageCache() => files.MeasurePageCache();

    public string ReadLabel(string directory) => files.ReadLabel(directory);

    public bool TrySetLabel(string directory, string text) => files.TrySetLabel(directory, text);

    public void SyncDirectory(string path) => files.SyncDirectory(path);

    private void Count(string path, long fileBytes, long offset, int bytes)
    {
        if (fileBytes < FilePasses.FileBytesMin || line.Current is not { } step)
        {
            return;
        }

        using var scope = _gate.EnterScope();
        if (_passes is null || _passes.Step != step || _passes.Path != path)
        {
            _passes = new FilePasses(step, path, fileBytes);
        }

        _passes.Add(offset, bytes);
    }

    private sealed class ProgressFile(IFile file, ProgressFileSystem owner) : IFile
    {
        private long? _bytesAtFirstRead;

        public string Path
        {
            get => file.Path;
            set => file.Path = value;
        }

        public long Length => file.Length;

        public int Read(long offset, Span<byte> buffer)
        {
            var count = file.Read(offset, buffer);
            owner.Count(Path, _bytesAtFirstRead ??= Length, offset, count);
            return count;
        }

        public bool TryReadCached(long offset, Span<byte> buffer) => file.TryReadCached(offset, buffer);

        public bool IsCached(long offset) => file.IsCached(offset);

        public void Prefetch(long offset, int bytes) => file.Prefetch(offset, bytes);

        public void Write(long offset, ReadOnlySpan<byte> data) => file.Write(offset, data);

        public void WriteAhead(long offset, ReadOnlySpan<byte> data, int singlePages) => file.WriteAhead(offset, data, singlePages);

        public void WriteBehind(long start, long end) => file.WriteBehind(start, end);

        public void SetLength(long length) => file.SetLength(length);

        public void Sync() => file.Sync();

        public bool TryLock() => file.TryLock();

        public void Dispose() => file.Dispose();
    }
}
