using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Terminals;

/// <summary>Runs the scripts that <c>completion</c> prints in their shells.</summary>
[Trait("Tier", "Integration")]
public sealed class CompletionTests
{
    /// <summary>The text typed after the program name, and all expected completions.</summary>
    public static TheoryData<string, string> Completions => new()
    {
        { "mem", "member" },
        { "member ", "add list promote remove update" },
        { "--endpoints http://127.0.0.1:1 user gr", "grant-role" },
        { "--output ", "extended json simple" },
        { "ls --t", "--tree" },
        { "du --ca", "--cacert" },
        { "get /a --ca", "--cacert" },
        { "get /a -w j", "json" },
        { "exec-watch --q", "--queue" },
        { "get /a --pr", "--prefix --print-value-only" },
        { "get /a --prefix --q", "--quorum" },
        { "snapshot ", "restore save status" },
        { "endpoint status --c", "--cacert --cert --cluster --command-timeout" },
        { "put a b --write-out ", "fields json protobuf simple table yaml" },
        { "help archive ch", "changes" },
        { "get member --so", "--sort --sort-by" }, // A key may have the same name as a command.
        { "user list --u", "--user" },
        { "completion po", "powershell" },
        { "help mem", "member" },
    };

    [Theory, MemberData(nameof(Completions))]
    public async Task Bash_offers_commands_and_flags(string typed, string expected) => Expect(
        expected, await NetcdctlProcess.ShellAsync(
            """
            eval "$(netcdctl completion bash)"
            read -ra COMP_WORDS <<< "netcdctl $1"
            if [[ "$1" = *' ' ]]; then COMP_WORDS+=(""); fi
            COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
            _netcdctl
            printf '%s\n' "${COMPREPLY[@]}"
            """,
            typed));

    [Theory, MemberData(nameof(Completions))]
    public async Task Fish_offers_commands_and_flags(string typed, string expected) => Expect(
        expected, await NetcdctlProcess.ShellAsync(
            """netcdctl completion fish | fish --no-config -c 'source -; complete -C "netcdctl $argv[1]" | string split -f 1 \t' -- "$1" """, typed));

    [Fact]
    public async Task Zsh_completes_what_is_typed()
    {
        using var directory = new TemporaryDirectory();
        await File.WriteAllTextAsync(
            directory.Child(".zshrc"),
            $$"""
            source <('{{NetcdctlProcess.Program}}' completion zsh)
            netcdctl() { print -r -- "[$*]" }
            PS1='ready> '
            """);
        using var zsh = new PseudoTerminal("zsh -i", ("ZDOTDIR", directory.Path), ("HOME", directory.Path));
        await zsh.WaitForTextAsync("ready> ");
        foreach (var (typed, completed) in new[]
        {
            ("mem\t", "[member]"),
            ("--endpoints http://127.0.0.1:1 user gr\t", "[--endpoints http://127.0.0.1:1 user grant-role]"),
            ("exec-watch --q\t", "[exec-watch --queue]"),
            ("--output js\t get member --so\t", "[--output json get member --sort]"),
            ($"--password-file {directory.Path}/.zshr\t", $"[--password-file {directory.Path}/.zshrc]"),
        })
        {
            await zsh.TypeAsync($"netcdctl {typed}\n");
            await zsh.WaitForTextAsync(completed);
        }

        await zsh.TypeAsync("exit\n");
        await zsh.WaitForExitAsync();
    }

    [Fact]
    public async Task PowerShell_gets_a_script_with_all_commands()
    {
        var script = (await Netcdctl.RunAsync("netcdctl", ["completion", "powershell"], input: "")).Output;

        Assert.StartsWith("Register-ArgumentCompleter -Native -CommandName netcdctl ", script, StringComparison.Ordinal);
        Assert.All(["cluster-health", "exec-watch", "grant", "doctor", "password-file"],
            word => Assert.Contains(word, script, StringComparison.Ordinal));
    }

    private static void Expect(string expected, ChildProcess.ExitResult run)
    {
        Assert.Equal("", run.Errors);
        Assert.Equal(
            expected, string.Join(' ', run.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal)));
    }
}
