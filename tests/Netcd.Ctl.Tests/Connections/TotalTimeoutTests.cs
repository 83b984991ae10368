using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.V2.Users;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Ctl.Tests.Connections;

/// <summary><c>--total-timeout</c> limits the wait for the cluster, not the wait for the user.</summary>
public sealed class TotalTimeoutTests
{
    private readonly TestClock _clock = new(DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData("add")]
    [InlineData("passwd")]
    public async Task A_slowly_typed_password_does_not_time_out(string name)
    {
        using var console = new Terminal(new SlowInput(_clock), TextWriter.Null, TextWriter.Null);
        var command = V2UserCommands.Group.Subcommands.Single(command => command.Name == name);

        var failure = await Assert.ThrowsAsync<CommandException>(
            () => command.Run(CreateCall(new ParsedFlags(command.ExtraFlags) { Arguments = ["jo"] }, console)));

        Assert.Contains("connection refused", failure.Message, StringComparison.Ordinal); // The request was attempted.
    }

    [Fact]
    public void The_timeout_restarts_after_the_prompt()
    {
        using var console = new Terminal(new SlowInput(_clock), TextWriter.Null, TextWriter.Null);
        using var cluster = V2Session.OpenWithoutSync(CreateCall(new ParsedFlags([]), console));

        cluster.WaitForUser(console.Input.ReadByte);
        _clock.Advance(TimeSpan.FromSeconds(4));
        Assert.False(cluster.TimeoutToken.IsCancellationRequested);

        _clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(cluster.TimeoutToken.IsCancellationRequested);
    }

    private Invocation CreateCall(ParsedFlags flags, Terminal console)
    {
        var global = new ParsedFlags([.. GlobalFlags.All, .. GlobalFlags.Extra]);
        Assert.Null(FlagParser.Parse(["--no-sync", "--timeout", "30s", "--endpoints", $"http://127.0.0.1:{FreePorts.Take()}"], global));
        return new Invocation(flags, global, console, new Dictionary<string, string>()) { Clock = _clock };
    }

    /// <summary>Takes a minute for each byte.</summary>
    private sealed class SlowInput(TestClock clock) : MemoryStream("secret\n"u8.ToArray())
    {
        public override int ReadByte()
        {
            clock.Advance(TimeSpan.FromMinutes(1));
            return base.ReadByte();
        }
    }
}
