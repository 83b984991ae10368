using System.Security.Cryptography;
using System.Text;
using Netcd.Simulation.Disasters;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Follows <c>recover</c> on real processes, after a fixed draw of the simulator's disasters with up to three members.</summary>
[Trait("Tier", "Integration")]
public sealed class DisasterSampleTests(ITestOutputHelper output) : IDisposable
{
    private static readonly Disaster[] Drawn =
    [
        .. Disaster.ListAll().Where(static disaster => disaster is { IsRecoverable: true, Fates.Length: <= 3 })
            .OrderBy(static disaster => BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes($"{disaster}")))),
    ];

    private readonly AdvisedCluster _cluster = new(AdviceSetup.Flags);

    public static TheoryData<int> Draws => [.. Enumerable.Range(1, 24)];

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public Task Recover_brings_back_real_members_after_a_drawn_disaster() => RunAsync(Drawn[0]);

    [Theory]
    [Trait("Tier", "Release")]
    [MemberData(nameof(Draws))]
    public Task Recover_brings_back_real_members_after_more_disasters(int draw) => RunAsync(Drawn[draw]);

    private async Task RunAsync(Disaster disaster)
    {
        output.WriteLine($"{disaster}");
        string[] names = [.. disaster.Fates.Select(static (_, member) => $"n{member + 1}")];
        string[] order = [.. disaster.Order.Select(member => names[member])];
        await BootstrapAsync(disaster, names);
        var history = await StrikeAsync(disaster, names);
        string[] recover =
        [
            "recover", .. disaster.Backup == BackupFate.None ? [] : (string[])["--backup-url", _cluster.Backup],
            $"--without={string.Join(',', names.Except(order))}", .. order.Select(_cluster.DataOf),
        ];

        var result = await _cluster.RunAsync("n1", string.Join(' ', recover));
        var advice = result.Output;
        if (result.ExitCode != 0)
        {
            AdvisedCluster.Read($"{result}", "To get the steps, run this command again with");
            var best = disaster.Fates.Min();
            var isBackupBest = best > MemberFate.Damaged || disaster.Backup is BackupFate.Current or BackupFate.Forked;
            var from = isBackupBest ? history : names[disaster.Fates.IndexOf(best)];
            advice = await _cluster.SucceedAsync("n1", $"{string.Join(' ', recover)} --from {from}");
        }

        output.WriteLine(advice);
        await RecoverySteps.FollowAsync(_cluster, advice, order);

        await _cluster.AssertKeysAndUsersAsync(order.Min(StringComparer.Ordinal)!);
        var keepsAll = disaster.Fates.Contains(MemberFate.Current) || disaster.Backup is BackupFate.Current or BackupFate.Forked;
        foreach (var name in order)
        {
            await _cluster.UntilAsync(name, "get later --consistency s", "later");
            await _cluster.UntilAsync(name, "get k --prefix --print-value-only --consistency s", keepsAll ? "<first>\n<last>" : "precious");
        }
    }

    private async Task BootstrapAsync(Disaster disaster, string[] names)
    {
        await _cluster.BootstrapAsync(names[..disaster.Voters], "--standby-learners=true");
        foreach (var standby in names[disaster.Voters..])
        {
            await _cluster.UntilAsync("n1", $"member add {standby} --learner --peer-urls {_cluster.PeerUrlOf(standby)}", "ETCD_");
            _cluster.Set(standby, "--initial-cluster-state=existing", $"--initial-cluster={_cluster.ListOf(names)}");
            _cluster.Start(standby);
            await _cluster.UntilAsync("n1", "member list", _cluster.UrlOf(standby));
        }

        if (disaster.WasRestored)
        {
            _cluster.KillAll();
            var advice = await _cluster.SucceedAsync("n1", $"recover --from n1 {_cluster.DataOf("n1")}");
            await RecoverySteps.FollowAsync(_cluster, advice, names);
        }

        await _cluster.AwaitBackupAsync();
        await Task.WhenAll(names.Select(name => _cluster.UntilAsync(name, "get saved --consistency s", "saved")));
    }

    /// <returns>The cluster's own timeline.</returns>
    private async Task<string> StrikeAsync(Disaster disaster, string[] names)
    {
        _cluster.KillAll();
        var stale = await Task.WhenAll(names.Select(_cluster.DataOf).Append(_cluster.Backup).Select(_cluster.CopyAsync));
        Array.ForEach(names, name => _cluster.Start(name));
        await _cluster.StoreAsync();
        await _cluster.AwaitBackupAsync();
        _cluster.KillAll();
        var listed = await _cluster.SucceedAsync("n1", $"archive list --backup-url {_cluster.Backup}");
        switch (disaster.Backup)
        {
            case BackupFate.Stale:
                Replace(_cluster.Backup, stale[^1]);
                break;
            case BackupFate.Unreadable:
                Array.ForEach(Directory.GetFiles(Path.Combine(_cluster.Backup, "bases")), static file => File.WriteAllText(file, "lost"));
                break;
            case BackupFate.Forked:
                _cluster.Start("n1", "--force-new-cluster", "--data-dir", await _cluster.CopyAsync(stale[0]));
                await _cluster.AwaitLogAsync("n1", "saved a base");
                _cluster.KillAll();
                break;
            default:
                break;
        }

        foreach (var (name, fate, image) in names.Zip(disaster.Fates, stale).Where(static member => member.Second != MemberFate.Current))
        {
            if (fate == MemberFate.Damaged)
            {
                var log = await File.ReadAllBytesAsync(_cluster.SegmentOf(name));
                await File.WriteAllBytesAsync(_cluster.SegmentOf(name), log[..log.AsSpan().IndexOf("<first>"u8)]);
            }
            else
            {
                Replace(_cluster.DataOf(name), fate == MemberFate.Stale ? image : Directory.CreateDirectory(_cluster.NewPath()).FullName);
            }
        }

        return AdvisedCluster.Read(listed, @"(?s).*history (\w+) of")[0];
    }

    private void Replace(string path, string other)
    {
        _cluster.MoveAway(path);
        Directory.Move(other, path);
    }
}
