using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V3.Keys;

/// <summary>The <c>txn</c> command. It reads comparisons and two lists of requests; an empty line ends each.</summary>
internal static partial class TxnCommand
{
    private static readonly Command Requests = new("txn", "")
    {
        Subcommands = [V3KeyCommands.Put, V3KeyCommands.Get, V3KeyCommands.Delete],
    };

    public static Command Command { get; } = new("txn", "Txn processes all the requests in one transaction")
    {
        Arguments = "[options]",
        Flags = [new(FlagKind.Switch, "interactive, i", "Input transaction in interactive mode")],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 0, "txn command does not accept argument");
        using var session = new V3Session(call, waitsForever: true);
        var client = await session.ConnectAsync();
        await session.RequireMemberAsync(client);
        var (input, txn) = (new LineReader(call.Console.Input), new TxnRequest());
        await ReadAsync("compares:", line => txn.Compare.Add(ParseCompare(line)));
        await ReadAsync("success requests (get, put, del):", line => txn.Success.Add(ParseRequest(call, line)));
        await ReadAsync("failure requests (get, put, del):", line => txn.Failure.Add(ParseRequest(call, line)));
        session.Output.Print(KeyResults.Of(await client.Keys.TxnAsync(txn)));
        return ExitCode.Success;

        async Task ReadAsync(string prompt, Action<string> add)
        {
            if (call.Flags.Switch("interactive"))
            {
                session.Output.Print(prompt);
            }

            while ((await input.ReadAsync() ?? throw Invalid("EOF")).Trim() is { Length: > 0 } line)
            {
                add(line);
            }
        }
    }

    private static RequestOp ParseRequest(Invocation call, string line)
    {
        List<string> words = [.. GoStrings.SplitWords(line)];
        if (words.Count < 2)
        {
            throw Invalid($"invalid txn compare request: {line}");
        }

        var path = CommandPath.Resolve(Requests, words, ParsedFlags.NoAliases);
        var flags = new ParsedFlags([.. path.Command.Flags.Where(static flag => !flag.IsOfNetcd)]);
        return path.IsRoot || PosixFlagParser.Parse(words, flags) is not null
            ? throw Invalid($"invalid txn request: {line}")
            : !call.IsEtcdctl && Mistakes.FindSurplus(path.Command, $"netcdctl {path.Command.Name}", flags) is { } surplus
                ? throw Invalid(surplus)
            : path.Command.Name switch
            {
                "put" => new RequestOp { RequestPut = V3KeyCommands.PutRequestOf(flags, () => ByteString.Empty) },
                "get" => new RequestOp { RequestRange = V3KeyCommands.RangeRequestOf(flags) },
                _ => new RequestOp { RequestDeleteRange = V3KeyCommands.DeleteRequestOf(flags, call.Console.Errors) },
            };
    }

    /// <summary>Parses <c>target("key") operator "value"</c>.</summary>
    private static Compare ParseCompare(string line)
    {
        if (Comparison().Match(line) is not { Success: true } match)
        {
            throw Invalid($"malformed comparison: {line}");
        }

        var (target, key) = (match.Groups["target"].Value, Unquote(match.Groups["key"]));
        var (relation, value) = key is null ? ("", null) : (match.Groups["operator"].Value, Unquote(match.Groups["value"]));
        if (key is null || value is null)
        {
            throw Invalid($"malformed comparison: {line}; got {target}({GoStrings.Quote(key ?? "")}) {relation} \"\"");
        }

        var compare = target switch
        {
            "ver" or "version" => new Compare { Target = Compare.Types.CompareTarget.Version, Version = Number(radix: 10) },
            "c" or "create" => new Compare { Target = Compare.Types.CompareTarget.Create, CreateRevision = Number(radix: 10) },
            "m" or "mod" => new Compare { Target = Compare.Types.CompareTarget.Mod, ModRevision = Number(radix: 10) },
            "val" or "value" => new Compare { Target = Compare.Types.CompareTarget.Value, Value = V3KeyCommands.BytesOf(value) },
            "lease" => new Compare { Target = Compare.Types.CompareTarget.Lease, Lease = Number(radix: 16) },
            _ => throw Invalid($"malformed comparison: {line} (unknown target {target})"),
        };
        compare.Key = V3KeyCommands.BytesOf(key);
        compare.Result = relation switch
        {
            "=" => Compare.Types.CompareResult.Equal,
            "!=" => Compare.Types.CompareResult.NotEqual,
            ">" => Compare.Types.CompareResult.Greater,
            "<" => Compare.Types.CompareResult.Less,
            _ => throw Invalid($"malformed comparison: {line} (unknown operator {relation}; use =, !=, < or >)"),
        };
        return compare;

        long Number(int radix) => GoStrings.ParseInt(value, radix, _ => Invalid($"invalid txn compare request: {line}"));
    }

    private static string? Unquote(Group literal) => literal.Success ? GoStrings.Unquote(literal.Value) : null;

    private static CommandException Invalid(string problem) => V3Exit.Error(V3Exit.InvalidInput, problem);

    /// <summary>Matches as much of a comparison as is well-formed, because the error shows that part.</summary>
    [GeneratedRegex("""
        ^(?<target>[^(]*)\(\s*(?:(?<key>"(?:[^"\\]|\\.)*"|`[^`]*`)(?:\)\s+(?<operator>\S+)(?:\s+(?<value>"(?:[^"\\]|\\.)*"|`[^`]*`))?)?)?
        """)]
    private static partial Regex Comparison();
}
