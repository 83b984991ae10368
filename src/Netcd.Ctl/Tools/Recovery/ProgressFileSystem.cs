using Netcd.Ctl.Output;
using Netcd.Disk.Files;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>A file system decorator that shows read progress on the terminal, because some files take minutes to read.</summary>
internal sealed class ProgressFileSystem(IFileSystem files, Terminal console) : IFileSystem
{
    public IFile Open(string path, FileOpenMode use) => new ProgressFile(files.Open(path, use), console);

    public bool FileExists(string path) => files.FileExists(path);

    public bool DirectoryExists(string path) => files.DirectoryExists(path);

    public void CreateDirectory(string path) => files.CreateDirectory(path);

    public IReadOnlyList<string> List(string path) => files.List(path);

    public void Rename(string from, string to) => files.Rename(from, to);

    public void DeleteFile(string path) => files.DeleteFile(path);

    public IDisposable? TryLockDirectory(string path) => files.TryLockDirectory(path);

    public void SyncDirectory(string path) => files.SyncDirectory(path);

    private sealed class ProgressFile(IFile file, Terminal console) : IFile
    {
        private const int UpdateIntervalBytes = 8 * 1024 * 1024;

        private long _bytes;
        private long _shownBytes;

        public string Path
        {
            get => file.Path;
            set => file.Path = value;
        }

        public long Length => file.Length;

        public int Read(long offset, Span<byte> buffer)
        {
            var count = file.Read(offset, buffer);
            _bytes += count;
            if (_bytes - _shownBytes >= UpdateIntervalBytes)
            {
                _shownBytes = _bytes;
                console.Errors.Write($"\r{System.IO.Path.GetFileName(Path)}: {Math.Min(100, 100 * _bytes / Math.Max(1, Length))} %");
                console.Errors.Flush();
            }

            return count;
        }

        public void Write(long offset, ReadOnlySpan<byte> data) => file.Write(offset, data);

        public void SetLength(long length) => file.SetLength(length);

        public void Sync() => file.Sync();

        public bool TryLock() => file.TryLock();

        /// <summary>Erases the progress line and closes the file.</summary>
        public void Dispose()
        {
            if (_shownBytes > 0)
            {
                console.Errors.Write("\r\u001b[K");
                console.Errors.Flush();
            }

            file.Dispose();
        }
    }
}
