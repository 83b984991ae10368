using Netcd.Agent;
using Netcd.Disk.Files;
using Netcd.Disk.Objects;
using Netcd.Server.Backup;
using Netcd.Server.Scheduling;
using Netcd.Server.Tests.Running;

namespace Netcd.Server.Tests.Backup.Agent;

/// <summary>An agent with its view of the world, which a test can freeze, cut off, kill or starve of disk.</summary>
internal sealed class AgentProcess : IMemberThreads, IObjectStore, IFileSystem
{
    private readonly AgentWorld _world;
    private readonly BackupAgent _agent;
    private readonly CancellationTokenSource _stopping = new();
    private TaskCompletionSource? _thaw;
    private bool _isKilled;

    public AgentProcess(AgentWorld world, string folder, bool checksFirst)
    {
        _world = world;
        var options = world.Options with
        {
            Archive = world.Options.Archive with { OpenBucket = _ => this, Threads = this },
            DataDirectory = folder,
            Members =
            [
                .. world.OtherMembers.Prepend(world.Etcd).Select<FakeEtcd, Func<IEtcdConnection>>(
                    member => () => member.Connect(() => IsCutOff || _isKilled)),
            ],
            Files = this,
        };
        _agent = new BackupAgent(options, world.Clock, world.Log);
        Running = RunAsync(checksFirst);
    }

    public Task Running { get; }

    public AgentStatus Status => _agent.Status;

    public bool IsCutOff { get; set; }

    public long FreeDiskBytes { get; set; } = 1L << 40;

    /// <summary>Whether its blocking work waits, as if it were frozen between a check and an upload.</summary>
    public bool IsFrozen
    {
        get => _thaw is not null;
        set
        {
            var thaw = _thaw;
            _thaw = value ? thaw ?? new() : null;
            (value ? null : thaw)?.SetResult();
        }
    }

    TaskCreationOptions IMemberThreads.WaiterOptions => TaskCreationOptions.None;

    WorkerPool[] IMemberThreads.Pools => throw new NotSupportedException();

    public async Task StopAsync(bool kills)
    {
        _isKilled = kills;
        IsFrozen = false;
        _stopping.CancelHere();
        await _world.UntilAsync("the agent has stopped", () => Running.IsCompleted);
        await Running;
    }

    async Task IMemberThreads.Run(Action work)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(100 * _world.Random.Below(2)), _world.Clock);
        await (_thaw?.Task ?? Task.CompletedTask);
        await MemberLoop.OfTest.Run(work);
    }

    void IMemberThreads.Start(IDriverLoop driver) => throw new NotSupportedException();

    void IMemberThreads.Post(Action<object?> work, object? state) => throw new NotSupportedException();

    bool IObjectStore.TryCreate(string name, ReadOnlyMemory<byte> content)
    {
        if (_world.RefusedFolder is { } refused && name.StartsWith(refused, StringComparison.Ordinal))
        {
            throw new IOException("Access is denied.");
        }

        var isNew = Objects.TryAdd(name, content.ToArray());
        return _world.LosesResponses && _world.Random.OneIn(10) ? throw new IOException("The response was lost.") : isNew;
    }

    byte[]? IObjectStore.Read(string name) => Objects.GetValueOrDefault(name)?.ToArray();

    IReadOnlyList<string> IObjectStore.List(string folder, string after) =>
        [.. Objects.Keys.Where(name => name.StartsWith(folder, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)];

    void IObjectStore.Delete(string name) =>
        _ = _world.RefusesDeletions ? throw new IOException("The object is too young.") : Objects.Remove(name);

    void IDisposable.Dispose()
    {
    }

    long IFileSystem.FreeBytes(string directory) => FreeDiskBytes;

    IFile IFileSystem.Open(string path, FileOpenMode use) => DataCopy.Files.Open(path, use);

    bool IFileSystem.FileExists(string path) => File.Exists(path);

    bool IFileSystem.DirectoryExists(string path) => Directory.Exists(path);

    void IFileSystem.CreateDirectory(string path) => DataCopy.Files.CreateDirectory(path);

    IReadOnlyList<string> IFileSystem.List(string path) => DataCopy.Files.List(path);

    void IFileSystem.Rename(string from, string to) => throw new NotSupportedException();

    void IFileSystem.DeleteFile(string path) => File.Delete(path);

    IDisposable? IFileSystem.TryLockDirectory(string path) => new MemoryStream();

    void IFileSystem.SyncDirectory(string path) => throw new NotSupportedException();

    private SortedDictionary<string, byte[]> Objects =>
        _isKilled || _world.IsBucketDown ? throw new IOException("The bucket does not respond.") : _world.Objects;

    private async Task RunAsync(bool checksFirst)
    {
        using (_stopping)
        using (_agent)
        {
            await (checksFirst ? _agent.CheckAsync(_stopping.Token) : Task.CompletedTask);
            await _agent.RunAsync(_stopping.Token);
        }
    }
}
