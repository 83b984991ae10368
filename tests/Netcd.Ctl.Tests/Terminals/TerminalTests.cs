using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Terminals;

/// <summary>Tests the behavior that netcdctl has on a terminal but not in a pipe.</summary>
[Trait("Tier", "Integration")]
public sealed class TerminalTests : IAsyncLifetime
{
    private const string Escape = "\u001b[";

    private static readonly string TimeoutFlags = string.Join(' ', Netcdctl.TimeoutFlags);

    private readonly TemporaryDirectory _directory = new();
    private ServerProcess? _server;

    private string Url => _server!.Options.ClientUrl;

    private string Ctl => $"netcdctl {TimeoutFlags} --endpoints {Url}";

    public async ValueTask InitializeAsync() => _server = await ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(TerminalTests).Assembly), new ServerOptions { DataDir = _directory.Child("data") });

    public ValueTask DisposeAsync()
    {
        _server?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task A_password_is_prompted_for_without_echo()
    {
        using (var terminal = new PseudoTerminal($"{Ctl} user add root --api 2"))
        {
            await terminal.WaitForTextAsync("New password: ");
            await terminal.TypeAsync("secrex\u007ft\r"); // Includes a typo and a backspace.
            Assert.Equal(0, await terminal.WaitForExitAsync());
            Assert.Contains("User root created", terminal.Screen, StringComparison.Ordinal);
            Assert.DoesNotContain("secre", terminal.Screen, StringComparison.Ordinal);
        }

        Assert.Equal(0, (await Netcdctl.RunAtAsync(Url, "auth", "enable")).ExitCode);
        Assert.Equal(0, (await Netcdctl.RunAtAsync(Url, "--username", "root:secret", "set", "/key", "value")).ExitCode);

        using var piped = new PseudoTerminal($"printf piped | {Ctl} --username root set /key");
        await piped.WaitForTextAsync("Password: ");
        await piped.TypeAsync("secret\r");
        Assert.Equal(0, await piped.WaitForExitAsync());
        Assert.Contains("piped", piped.Screen, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", piped.Screen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Colours_are_used_only_on_a_terminal_without_NO_COLOR()
    {
        var (exitCode, coloured) = await PseudoTerminal.RunAsync($"{Ctl} doctor");
        var (_, plain) = await PseudoTerminal.RunAsync($"{Ctl} doctor", ("NO_COLOR", "1"));
        var (_, piped) = await PseudoTerminal.RunAsync($"{Ctl} doctor | cat");

        Assert.Equal(0, exitCode);
        Assert.Contains($"{Escape}32mok", coloured, StringComparison.Ordinal);
        Assert.Contains("ok", plain, StringComparison.Ordinal);
        Assert.DoesNotContain(Escape + "3", plain, StringComparison.Ordinal);
        Assert.DoesNotContain(Escape + "3", piped, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("get /bidi")]
    [InlineData("--output json get /bidi")]
    public async Task A_bidirectional_override_reaches_a_pipe_but_no_terminal(string command)
    {
        await Netcdctl.RunAtAsync(Url, "set", "/bidi", "\u20ac\u202egpj\u2066");

        Assert.Contains("\u20ac\\u202egpj\\u2066", (await PseudoTerminal.RunAsync($"{Ctl} {command}")).Screen, StringComparison.Ordinal);
        Assert.Contains("\u202egpj", (await PseudoTerminal.RunAsync($"{Ctl} {command} | cat")).Screen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Top_redraws_its_table_on_a_terminal_until_interrupted()
    {
        using var terminal = new PseudoTerminal($"{Ctl} top --interval 1");
        await terminal.WaitForTextAsync("leader");
        await Poll.UntilAsync("there is a second picture", () => terminal.Screen.Split($"{Escape}H{Escape}J").Length > 2);
        await terminal.TypeAsync("\u0003");

        Assert.Equal(0, await terminal.WaitForExitAsync());
        Assert.Contains("WATCHERS", terminal.Screen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Edit_shows_a_diff_and_saves_the_value()
    {
        await Netcdctl.RunAtAsync(Url, "set", "/key", "one\ntwo\nthree");

        var (exitCode, screen) = await PseudoTerminal.RunAsync($"{Ctl} edit /key", ("VISUAL", ""), ("EDITOR", "sed -i s/two/2/"));

        Assert.Equal(0, exitCode);
        Assert.Contains($"{Escape}31m- two{Escape}0m\r\n{Escape}32m+ 2{Escape}0m", screen, StringComparison.Ordinal);
        Assert.Equal("one\n2\nthree\n", (await Netcdctl.RunAtAsync(Url, "get", "/key")).Output);
    }

    [Fact]
    public async Task Edit_keeps_a_byte_order_mark_and_accepts_only_UTF_8()
    {
        await Netcdctl.RunAtAsync(Url, "set", "/key", "\ufeffx");

        var (_, same) = await PseudoTerminal.RunAsync($"{Ctl} edit /key", ("VISUAL", ""), ("EDITOR", "true"));
        var (exitCode, refused) = await PseudoTerminal.RunAsync($"{Ctl} edit /key", ("VISUAL", ""), ("EDITOR", @"printf 'caf\351' | tee"));

        Assert.Contains("/key is as it was.", same, StringComparison.Ordinal);
        Assert.Equal(1, exitCode);
        Assert.Contains("The editor wrote invalid UTF-8", refused, StringComparison.Ordinal);
        Assert.Equal("\ufeffx\n", (await Netcdctl.RunAtAsync(Url, "get", "/key")).Output);
        Directory.Delete(Path.GetDirectoryName(refused.Split("What you wrote is in ")[1].Split("/value")[0] + "/value")!, recursive: true);
    }

    [Fact]
    public async Task Edit_does_not_overwrite_a_concurrent_change()
    {
        await Netcdctl.RunAtAsync(Url, "set", "/key", "old");
        var editor = _directory.Child("editor");
        await File.WriteAllTextAsync(
            editor, $"#!/bin/sh\n{Ctl.Replace("netcdctl", NetcdctlProcess.Program, StringComparison.Ordinal)} set /key theirs\necho "
                + $"mine >\"$1\"\n");

        var (exitCode, screen) = await PseudoTerminal.RunAsync($"{Ctl} edit /key", ("VISUAL", ""), ("EDITOR", $"sh {editor}"));

        Assert.Equal(4, exitCode);
        Assert.Contains("Nothing was saved. What you wrote is in ", screen, StringComparison.Ordinal);
        Assert.Equal("theirs\n", (await Netcdctl.RunAtAsync(Url, "get", "/key")).Output);
        Directory.Delete(Path.GetDirectoryName(screen.Split("What you wrote is in ")[1].Split("/value")[0] + "/value")!, recursive: true);
    }

    [Fact]
    public async Task Progress_is_shown_only_on_a_terminal()
    {
        var file = _directory.Child("many.json");
        await File.WriteAllTextAsync(file, $"{{{string.Join(',', Enumerable.Range(0, 200).Select(number => $"\"k{number}\":\"v\""))}}}");

        var (_, screen) = await PseudoTerminal.RunAsync($"{Ctl} import --api 2 {file} /many");
        var piped = await Netcdctl.RunAtAsync(Url, "import", "--delete", file, "/again");

        Assert.Contains("\r100 of 200", screen, StringComparison.Ordinal);
        Assert.Equal("200 changes were made to /again; 200 keys are as in the file.\n", piped.Errors);
    }

    [Fact]
    public async Task A_job_in_the_background_shows_no_progress()
    {
        var file = _directory.Child("many.json");
        await File.WriteAllTextAsync(file, $"{{{string.Join(',', Enumerable.Range(0, 200).Select(number => $"\"k{number}\":\"v\""))}}}");

        var (_, screen) = await PseudoTerminal.RunAsync($"set -m; {Ctl} import --api 2 {file} /many & wait");

        Assert.Contains("200 changes were made", screen, StringComparison.Ordinal);
        Assert.DoesNotContain("100 of 200", screen, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Progress_fits_a_narrow_terminal_and_Ctrl_C_erases_it()
    {
        // It waits for as long as the member holds the directory.
        using var terminal = new PseudoTerminal(
            $"stty cols 20; exec netcdctl defrag --data-dir {_directory.Child("data")}", ("ETCDCTL_API", "3"));
        await terminal.WaitForTextAsync("s elapsed");

        await terminal.TypeAsync("\u0003");

        Assert.Equal(130, await terminal.WaitForExitAsync());
        Assert.DoesNotContain("defragmenting: ", terminal.Screen, StringComparison.Ordinal);
        Assert.EndsWith($"\r{Escape}K", terminal.Screen.Replace("^C", "", StringComparison.Ordinal), StringComparison.Ordinal);
    }
}
