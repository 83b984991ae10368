using System.Globalization;
using Netcd.EndToEnd.Tests.Chaos.Load;
using Netcd.EndToEnd.Tests.TakeOver;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Histories;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Restores;

/// <summary>
/// Copies members' data directories during chaos and runs each copy as a separate cluster: started with --force-new-cluster, killed,
/// and restarted. The contents of the copies are verified at the end of the run.
/// </summary>
/// <param name="etcd">The release that also starts the backups. An older one refuses their cluster version.</param>
/// <param name="observedIndexOf">Returns the highest store index that a member has returned to clients.</param>
internal sealed class RestoredCopies(ServerProgram etcd, Func<ProcessMember, ulong> observedIndexOf) : IDisposable
{
    private const string MarkerKey = "/v2/keys/restored";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<RestoredCopy> _all = [];
    private int _count;

    /// <summary>The contents of each copy after its first and its second start.</summary>
    public IReadOnlyList<RestoredCopy> All => _all;

    /// <summary>Runs <c>etcdctl backup</c> on the directory of a running member.</summary>
    public async Task<DirectoryCopy> BackUpAsync(ProcessMember member)
    {
        var copy = NewCopy(member, isBackup: true);
        string? problem = null;
        await Poll.UntilAsync(
            $"the backup of {member.Name} is made",
            async () =>
            {
                // Retry: a WAL file may be purged during the backup, as with etcd.
                problem = await DirectoryCopies.TryBackUpAsync(member.Options.DataDir, copy.Path);
                if (problem is not null && Directory.Exists(copy.Path))
                {
                    Directory.Delete(copy.Path, recursive: true);
                }

                return problem is null ? "yes" : null;
            },
            explain: () => $"{problem}\n{member.LogTail()}");
        return copy;
    }

    /// <summary>Copies the directory of a member that was killed.</summary>
    public DirectoryCopy Copy(ProcessMember member)
    {
        var copy = NewCopy(member, isBackup: false);
        DirectoryCopies.Copy(member.Options.DataDir, copy.Path);
        return copy;
    }

    /// <summary>Runs a copy as a single-member cluster on its own ports.</summary>
    public async Task RestoreAsync(DirectoryCopy copy)
    {
        var options = new ServerOptions { Name = copy.Name, DataDir = copy.Path, Extra = ["--force-new-cluster", "--enable-v2"] };
        using (var first = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            await RecordContentsAsync(copy, first);
            var response = await first.SendAsync(RawRequest.WithForm("PUT", MarkerKey, "value=1"));
            Assert.True(response.Status == 201, $"{copy.Name}: {response}\n{first.Log}");
            await first.KillAsync();
        }

        // A plain copy keeps its member's IDs, and etcd would contact the old peers before it learns that it is alone.
        var program = copy.IsBackup ? etcd : TestServers.Netcd;
        using (var second = await ServerProcess.StartAsync(program, options with { Extra = ["--enable-v2"] }))
        {
            await RecordContentsAsync(copy, second);
            var marker = await second.GetAsync(MarkerKey);
            Assert.True(marker.Status == 200, $"{copy.Name} lost what it was told after its first start: {marker}\n{second.Log}");
        }

        Directory.Delete(copy.Path, recursive: true);
    }

    public void Dispose() => _directory.Dispose();

    // etcd responds while it is still saving, so its last responses guarantee nothing about the copy.
    private DirectoryCopy NewCopy(ProcessMember member, bool isBackup)
    {
        var name = string.Create(CultureInfo.InvariantCulture, $"copy-{++_count}-of-{member.Name}");
        return new DirectoryCopy(name, _directory.Child(name), isBackup, member.Program == etcd ? 0 : observedIndexOf(member));
    }

    private async Task RecordContentsAsync(DirectoryCopy copy, ServerProcess server)
    {
        var listing = await server.GetAsync($"/v2/keys{ChaosLoad.RootKey}?recursive=true");
        _all.Add(new RestoredCopy(
            $"{copy.Name} under {server.Program.Name}", copy.ObservedIndex, KeepsIndexes: !copy.IsBackup,
            V2ResponseParser.KeysOf(listing.Body)));
    }
}

/// <summary>A copied data directory that is to be restored.</summary>
/// <param name="Name">Identifies the source, and names the restored member.</param>
/// <param name="Path">The path of the copy.</param>
/// <param name="IsBackup">Whether etcdctl made it, with new IDs.</param>
/// <param name="ObservedIndex">The highest store index that its member had returned to clients before the copy.</param>
internal sealed record DirectoryCopy(string Name, string Path, bool IsBackup, ulong ObservedIndex);
