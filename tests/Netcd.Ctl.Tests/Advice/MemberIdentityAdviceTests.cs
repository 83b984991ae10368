using Netcd.TestKit.Processes;
using static Netcd.Ctl.Tests.Advice.AdvisedCluster;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Follows the advice for a process that has no ID, and whose flags differ from what the cluster lists.</summary>
[Trait("Tier", "Integration")]
public sealed class MemberIdentityAdviceTests : IDisposable
{
    private static readonly string[] Three = ["n1", "n2", "n3"];

    private readonly AdvisedCluster _cluster = new(AdviceSetup.Flags);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task A_member_that_is_listed_by_its_host_name_replaces_its_old_ID()
    {
        var byName = _cluster.ListOf(Three).Replace("127.0.0.1", "localhost", StringComparison.Ordinal);
        await _cluster.BootstrapAsync(Three, $"--initial-cluster={byName}");
        var old = await WipeAsync("n3");

        _cluster.Rejoin("n3", _cluster.UrlOf("n1"));

        var members = await AwaitVoterAsync("n3", other: old);
        Assert.Equal(3, members.Split("http://localhost:").Length - 1);
        Assert.DoesNotContain(old, members, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_old_ID_at_another_peer_URL_is_named_until_the_operator_removes_it()
    {
        await _cluster.BootstrapAsync(Three);
        var old = await WipeAsync("n3");
        var moved = _cluster.PeerUrlOf("n4");
        _cluster.Set("n3", $"--listen-peer-urls={moved}", $"--initial-advertise-peer-urls={moved}", $"--initial-cluster=n3={moved}");

        _cluster.Rejoin("n3", _cluster.UrlOf("n1"));

        var command = (await _cluster.AwaitLogAsync("n3", @"Remove it with: ETCDCTL_API=3 netcdctl (member remove \w+)"))[0];
        await AwaitVoterAsync("n3", other: old);
        var report = await _cluster.UntilAsync("n1", "doctor", "3 of 4 members are healthy; 0 more may fail");
        Assert.Equal($"member remove {old}", command);
        Assert.Equal(command, Read(report, @"is down: .*\n.* run (member remove \w+)")[0]);
        await _cluster.UntilAsync("n1", command, "removed");
        await _cluster.UntilAsync("n1", "doctor", "3 of 3 members are healthy");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // The operator has only emptied the directory.
    public async Task A_rejoin_with_a_corrected_peer_URL_names_the_learner_to_remove(bool keepsDirectory)
    {
        await _cluster.BootstrapAsync(Three);
        var old = await WipeAsync("n3");
        var typed = _cluster.PeerUrlOf("n4");
        _cluster.SetRejoin("n3", _cluster.UrlOf("n1"));
        _cluster.Start("n3", $"--initial-advertise-peer-urls={typed}", $"--initial-cluster=n3={typed}");
        await _cluster.UntilAsync("n1", "member list", $"n3, {typed}");
        _cluster.Kill("n3");
        if (!keepsDirectory)
        {
            _cluster.MoveAway(_cluster.DataOf("n3"));
        }

        _cluster.Start("n3");
        var command = (await _cluster.AwaitLogAsync("n3", $@"learner \w+ at {typed}.*ETCDCTL_API=3 netcdctl (member remove \w+)"))[0];
        await _cluster.UntilAsync("n1", command, "removed");
        if (keepsDirectory)
        {
            _cluster.Kill("n3");
            _cluster.MoveAway(_cluster.DataOf("n3"));
            _cluster.Start("n3");
        }

        Assert.DoesNotContain(typed, await AwaitVoterAsync("n3", other: old), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)] // The client URL of --rejoin then serves no metrics.
    public async Task A_copy_of_the_flags_of_a_running_member_removes_nobody_and_joins_with_its_own(bool servesHttp)
    {
        _cluster.Set("n1", servesHttp ? [] : [$"--listen-client-http-urls=http://127.0.0.1:{FreePorts.Take()}"]);
        await _cluster.BootstrapAsync(Three);
        var live = await IdOfAsync("n3");
        _cluster.SetRejoin("n4", _cluster.UrlOf("n1"));
        _cluster.Set("n4", "--name=n3", $"--initial-advertise-peer-urls={_cluster.PeerUrlOf("n3")}");

        await _cluster.ProvokeAsync("n4", $"member {live} .* is running; nothing was changed. Give a new member its own --name");
        _cluster.Set("n4", "--name", "--initial-advertise-peer-urls", $"--initial-cluster={_cluster.ListOf("n4")}");
        _cluster.Start("n4");

        Assert.Contains(live, await AwaitVoterAsync("n4", other: live), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stopped_member_of_another_name_is_replaced_only_on_purpose(bool takesName)
    {
        await _cluster.BootstrapAsync(Three);
        var old = await WipeAsync("n3");
        _cluster.SetRejoin("n3", _cluster.UrlOf("n1"));
        _cluster.Set("n3", "--name=other", $"--initial-cluster=other={_cluster.PeerUrlOf("n3")}");

        var removal = await _cluster.ProvokeAsync("n3", @"\(n3\), but this member is named other; .* netcdctl (member remove \w+)");
        Assert.Equal(old, await IdOfAsync("n3"));
        if (takesName)
        {
            _cluster.Set("n3", "--name", "--initial-cluster");
        }
        else
        {
            await _cluster.UntilDoneAsync("n1", removal[0], "not found");
        }

        _cluster.Start("n3");
        await _cluster.UntilAsync("n3", "get key", "precious");
    }

    [Fact]
    public async Task A_copy_of_the_flags_does_not_remove_the_member_whose_start_restores_the_quorum()
    {
        await _cluster.BootstrapAsync(Three);
        var live = await IdOfAsync("n3");
        _cluster.Kill("n2");
        _cluster.Kill("n3");
        _cluster.SetRejoin("n4", _cluster.UrlOf("n1"));
        _cluster.Set("n4", "--name=n3", $"--initial-advertise-peer-urls={_cluster.PeerUrlOf("n3")}");
        var copy = _cluster.Start("n4");
        await _cluster.AwaitLogAsync("n4", $"member {live} has lost its data directory");

        _cluster.Start("n3");

        Assert.Equal(1, await copy.WaitForExitAsync());
        await _cluster.AwaitLogAsync("n4", $"member {live} .* is running; nothing was changed");
        await _cluster.UntilAsync("n3", "get key", "precious");
        Assert.Equal(live, await IdOfAsync("n3"));
    }

    [Fact]
    public async Task An_empty_member_that_was_removed_exits_and_is_added_again()
    {
        await _cluster.BootstrapAsync(Three);
        var old = await WipeAsync("n3");
        await _cluster.ProvokeAsync("n3", "has already been bootstrapped: the member at .* knows it");
        await _cluster.RemoveAsync("n3", through: "n1");
        await _cluster.RepeatAsync("n2", "member list", "3", result => result.ExitCode == 0 && !result.Output.Contains(old));

        Assert.Equal(1, await _cluster.Start("n3").WaitForExitAsync());
        await _cluster.AwaitLogAsync("n3", "has removed it. To join again, run \"member add\" and start it with --initial-cluster-state");
        await _cluster.UntilAsync("n1", $"member add n3 --peer-urls {_cluster.PeerUrlOf("n3")}", "ETCD_");
        _cluster.Start("n3", "--initial-cluster-state=existing");

        await AwaitVoterAsync("n3", other: old);
    }

    [Fact]
    public async Task A_new_member_names_the_peer_URL_that_the_leader_cannot_reach()
    {
        await _cluster.BootstrapAsync(["n1"]);
        var closed = _cluster.PeerUrlOf("n3");
        await _cluster.UntilAsync("n1", $"member add n2 --peer-urls {closed}", "ETCD_");
        _cluster.Set(
            "n2", $"--initial-advertise-peer-urls={closed}", $"--initial-cluster={_cluster.ListOf("n1")},n2={closed}",
            "--initial-cluster-state=existing");

        var named = await _cluster.ProvokeAsync("n2", @"has not connected to this member's peer URL (\S+), .* matches --listen-peer-urls");
        _cluster.Start("n2", $"--listen-peer-urls={named[0]}");

        await _cluster.UntilAsync("n2", "get key", "precious");
    }

    private async Task<string> IdOfAsync(string name) =>
        Read(await _cluster.UntilAsync("n1", "member list", $"started, {name},"), $@"(\w+), started, {name},")[0];

    /// <summary>Returns the ID that the member had.</summary>
    private async Task<string> WipeAsync(string name)
    {
        var id = await IdOfAsync(name);
        _cluster.Kill(name);
        _cluster.MoveAway(_cluster.DataOf(name));
        return id;
    }

    /// <summary>Returns the member list once it has a started voter with this name and another ID.</summary>
    private async Task<string> AwaitVoterAsync(string name, string other) =>
        (await _cluster.RepeatAsync("n1", "member list", "3", result => result.Output.Split('\n').Any(
            line => line.Split(", ") is [var id, "started", var listed, .., "false"] && listed == name && id != other))).Output;
}
