using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.CommandLine;

/// <summary>Walks all commands. No line here reaches a cluster, which is why each error is about the line.</summary>
public sealed class GrammarTests
{
    private static readonly string DeadEndpoint = $"http://127.0.0.1:{FreePorts.Take()}";

    public static TheoryData<string> OwnCommands => [.. Declared.Own.Keys];

    [Theory, InlineData("2"), InlineData("3")]
    public async Task Every_command_refuses_an_unknown_flag_a_surplus_argument_and_an_unknown_format(string api)
    {
        foreach (var (path, command) in Declared.LeavesOf(api == "2" ? Declared.V2Table : Declared.V3Table).Where(IsRun))
        {
            var most = string.Join(' ', Enumerable.Repeat("1", command.ArgumentsMax < int.MaxValue ? command.ArgumentsMax : 1));
            AssertOneLine($"netcdctl {path} has no flag --nonsense.", await RunAsync($"{path} {most} --nonsense=secret", api));
            if (command.ArgumentsMax < int.MaxValue)
            {
                AssertOneLine("\"more\" is an unexpected argument", await RunAsync($"{path} {most} more", api));
            }

            if (api == "2")
            {
                AssertOneLine("has no output format \"jsn\"", await RunAsync($"{path} -w jsn", api));
            }
        }

        // Completion is one of netcdctl's own commands.
        bool IsRun((string Path, Command Command) leaf) => api == "2" || leaf.Path.Split(' ')[0] is not ("help" or "completion");
    }

    [Theory, MemberData(nameof(OwnCommands))]
    public async Task Help_and_completion_have_every_flag_of_a_command(string path)
    {
        var help = (await RunAsync($"help {path}", api: "2")).Output;
        var script = (await RunAsync("completion bash", api: "")).Output.Split('\n');

        Assert.Equal(help, (await RunAsync($"{path} --help", api: "2")).Output);
        var offered = script.Single(line => line.Contains($"'{path.Replace("completion", "du")}')", StringComparison.Ordinal));
        Assert.All(Declared.Own[path].Flags, flag => Assert.Contains(CommandFlag.WithDashes(flag.Name), help, StringComparison.Ordinal));
        Assert.All(
            Declared.Own[path].Flags.Concat(CommandMap.Options),
            flag => Assert.Matches($"[' ]{CommandFlag.WithDashes(flag.Name)}[' ]", offered));
    }

    [Fact]
    public void The_same_idea_takes_the_same_flag_and_duration_in_every_command()
    {
        foreach (var (path, command) in Declared.LeavesOf(Declared.V2Table).Concat(Declared.LeavesOf(Declared.V3Table)))
        {
            var values = new ParsedFlags([.. command.Flags, .. command.ExtraFlags]) { IsOwnGrammar = true };
            Assert.True(values.Find("rev") is null == values.Find("revision") is null, path);
            Assert.True(values.Find("until") is null == values.Find("to-at") is null, path);
            Assert.True(values.Find("delete") is null || values.Find("dry-run") is not null, path);
            Assert.True(values.Find("n") is null or { Name: "dry-run" }, path);
            foreach (var flag in values.Definitions.Where(IsTime))
            {
                Assert.Null(values.Set(flag, flag.Name, "2d"));
                Assert.Equal(flag.Name.EndsWith("days", StringComparison.Ordinal) ? 2 : 172_800, values.Number(flag.Name));
            }
        }

        static bool IsTime(CommandFlag flag) => flag.Kind == FlagKind.Number
            && (flag.Name == "ttl" || flag.Usage.Contains("second", StringComparison.Ordinal)
                || flag.Usage.Contains("how long", StringComparison.Ordinal));
    }

    [Fact]
    public void Both_tables_take_the_global_options_of_the_first_screen()
    {
        var own = new ParsedFlags([.. GlobalFlags.All, .. GlobalFlags.Extra, ApiChoice.Flag]) { Aliases = FlagAliases.OfOwnCommands };
        var v3 = new ParsedFlags([.. V3GlobalFlags.All, .. V3GlobalFlags.Extra, ApiChoice.Flag]);

        Assert.All(
            CommandMap.Options.SelectMany(static flag => flag.AllNames),
            name => Assert.True(own.Find(name) is not null && v3.Find(name) is not null, name));
    }

    [Theory]
    [InlineData("", "gte k", 3, "Did you mean \"get\"?")]
    [InlineData("3", "docter", 1, "Did you mean \"doctor\"?")]
    [InlineData("3", "help docter", 1, "Did you mean \"doctor\"?")]
    [InlineData("", "delete k", 3, "Did you mean \"del\" or ")]
    [InlineData("", "health", 3, "Did you mean \"endpoint health\"?")]
    [InlineData("", "zzzzz", 3, "\"netcdctl help all\" lists its commands.")]
    [InlineData("", "archive lst", 3, "Did you mean \"list\"?")]
    [InlineData("", "user lst", 1, "Did you mean \"list\"?")]
    [InlineData("", "backup status --backup-url b", 1, "run netcdctl archive status.")]
    [InlineData("", "get k --prefx", 1, "Did you mean --prefix?")]
    [InlineData("", "del k -prefix", 1, "Did you mean --prefix?")]
    [InlineData("", "import app.json --dryrun", 1, "Did you mean --dry-run?")]
    [InlineData("", "import app.json —dry-run", 1, "Did you mean --dry-run?")]
    [InlineData("", "copy /a --to-key --dry-run", 1, "--to-key needs a value.")]
    [InlineData("", "set /k --tll 5", 1, "Did you mean --ttl?")]
    [InlineData("", "set /k v --ttl 1.5s", 1, "--ttl takes whole seconds")]
    [InlineData("", "put /k hello world", 128, "in quotes.")]
    [InlineData("", "put /k v --ttl 0", 128, "at least one second")]
    [InlineData("", "put /k v --ttl 5 --lease 1", 128, "cannot be combined")]
    [InlineData("", "diff /a /b", 1, "two snapshot files")]
    [InlineData("", "diff /a --prefix --exact --rev 2", 1, "only one of --prefix and --exact")]
    [InlineData("", "put /k v --ttl 500ms", 1, "--ttl takes whole seconds")]
    [InlineData("", "get /k -w yaml", 128, "only for Kubernetes' objects")]
    [InlineData("", "get /k -w jsno", 4, "It has simple, json, table")]
    [InlineData("", "du -w yaml", 1, "It has simple and json.")]
    public async Task A_mistake_gets_one_line_with_the_remedy(string api, string line, int exitCode, string remedy)
    {
        var result = await RunAsync(line, api);

        AssertOneLine(remedy, result);
        Assert.Equal(exitCode, result.ExitCode);
    }

    [Theory]
    [InlineData("watch --recursive /a --forever", "/a", "recursive forever")]
    [InlineData("mk /q --in-order job", "/q job", "in-order")]
    [InlineData("set -- /a --ttl", "/a --ttl", "")]
    [InlineData("set /a -5", "/a -5", "")]
    [InlineData("set /a -----BEGIN", "/a -----BEGIN", "")]
    [InlineData("get /a --endpoints e", "/a", "endpoints")]
    [InlineData("exec-watch /a curl -o f --queue", "/a curl -o f", "queue")]
    [InlineData("import - -ojson -n", "-", "dry-run output")]
    [InlineData("diff /a --since -1h --until=1m", "/a", "at to-at")]
    public void Flags_stand_anywhere_and_a_value_stays_a_value(string line, string arguments, string flags)
    {
        var global = new ParsedFlags(GlobalFlags.All);

        var values = OwnLine.Parse(Declared.V2Table, line.Split(' '), global, static _ => Declared.V2Table).Values;

        Assert.Equal(arguments, string.Join(' ', values.Arguments));
        Assert.Equal(
            flags.Split(' ', StringSplitOptions.RemoveEmptyEntries).Order(),
            new[] { values, global }.SelectMany(given => given.Definitions.Select(flag => flag.Name).Where(given.IsGiven)).Order());
    }

    [Theory]
    [InlineData("3", "put k v --ttl 5", "Error: unknown flag: --ttl\n")]
    [InlineData("3", "watch k --revision 5", "Error: unknown flag: --revision\n")]
    [InlineData("3", "lock k --ttl 5s", "Error: invalid argument \"5s\"")]
    [InlineData("2", "set k v --ttl 5s", "invalid value \"5s\"")]
    [InlineData("2", "gte", "No help topic for 'gte'\n")]
    public async Task The_name_etcdctl_keeps_the_grammar_of_that_tool(string api, string line, string error) =>
        Assert.StartsWith(error, (await RunAsync(line, api, name: "etcdctl")).Errors, StringComparison.Ordinal);

    private static void AssertOneLine(string expected, CtlResult result)
    {
        Assert.True(result is { ExitCode: not 0, Output: "" } && result.Errors.Count('\n') == 1, result.ToString());
        Assert.Contains(expected, result.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("=secret", result.Errors, StringComparison.Ordinal);
    }

    private static Task<CtlResult> RunAsync(string line, string api, string name = "netcdctl") => Netcdctl.RunAsync(
        name, line.Split(' ', StringSplitOptions.RemoveEmptyEntries), input: "",
        new Dictionary<string, string> { ["ETCDCTL_API"] = api, ["ETCDCTL_ENDPOINTS"] = DeadEndpoint });
}
