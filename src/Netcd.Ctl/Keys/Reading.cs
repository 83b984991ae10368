using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Keys;

/// <summary><c>get</c> and <c>ls</c>.</summary>
internal static class Reading
{
    public static async Task<int> GetAsync(Invocation call)
    {
        var key = KeyInvocation.KeyOf(call);
        var answer = await ReadAsync(call, key, recursive: false, call.Flags.Switch("sort")).ConfigureAwait(false);
        if (answer.Node.IsDirectory)
        {
            throw new CommandException(ExitCode.BadArguments, $"{answer.Node.Key}: is a directory");
        }

        EventPrinter.Print(call, answer);
        return ExitCode.Done;
    }

    public static async Task<int> ListAsync(Invocation call)
    {
        var key = call.Arguments.Count > 0 ? KeyInvocation.KeyOf(call) : "/";
        var isTree = call.Flags.Switch("tree");
        var answer = await ReadAsync(
            call, key, isTree || call.Flags.Switch("recursive"), isTree || call.Flags.Switch("sort")).ConfigureAwait(false);
        if (isTree && call.Format == "simple")
        {
            call.Console.Output.WriteLine(answer.Node.Key);
            DrawChildren(call.Console.Output, answer.Node, indent: "");
            return ExitCode.Done;
        }

        if (call.Format != "simple")
        {
            EventPrinter.Print(call, answer);
            return ExitCode.Done;
        }

        if (!answer.Node.IsDirectory)
        {
            call.Console.Output.WriteLine(answer.Node.Key);
        }

        PrintAll(call, answer.Node.Nodes);
        return ExitCode.Done;
    }

    private static void DrawChildren(TextWriter output, KeyNode directory, string indent)
    {
        foreach (var node in directory.Nodes)
        {
            var isLast = node == directory.Nodes[^1];
            var name = node.Key[(node.Key.LastIndexOf('/') + 1)..];
            output.WriteLine($"{indent}{(isLast ? "└── " : "├── ")}{name}{(node.IsDirectory ? "/" : $" = {OneLine.Of(node.Value ?? "")}")}");
            DrawChildren(output, node, indent + (isLast ? "    " : "│   "));
        }
    }

    private static Task<KeyAnswer> ReadAsync(Invocation call, string key, bool recursive, bool isSorted)
    {
        var options = new ReadOptions
        {
            Recursive = recursive,
            Sorted = isSorted,
            Quorum = call.Flags.Switch("quorum"),
        };
        return KeyInvocation.AskAsync(call, (keys, patience) => keys.GetAsync(key, options, patience));
    }

    private static void PrintAll(Invocation call, IReadOnlyList<KeyNode> nodes)
    {
        foreach (var node in nodes)
        {
            call.Console.Output.WriteLine(node.IsDirectory && call.Flags.Switch("p") ? $"{node.Key}/" : node.Key);
            PrintAll(call, node.Nodes);
        }
    }
}
