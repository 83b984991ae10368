using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.V2.Keys;

/// <summary>Implements <c>get</c> and <c>ls</c>.</summary>
internal static class V2KeyReadCommands
{
    public static async Task<int> GetAsync(Invocation call)
    {
        var key = V2KeyInvocation.KeyOf(call);
        var response = await ReadAsync(call, key, recursive: false, call.Flags.Switch("sort"));
        if (response.Node.IsDirectory)
        {
            throw new CommandException(ExitCode.BadArguments, $"{response.Node.Key}: is a directory");
        }

        EventPrinter.Print(call, response);
        return ExitCode.Success;
    }

    public static async Task<int> ListAsync(Invocation call)
    {
        var key = call.Arguments.Count > 0 ? V2KeyInvocation.KeyOf(call) : "/";
        var isTree = call.Flags.Switch("tree");
        var response = await ReadAsync(call, key, isTree || call.Flags.Switch("recursive"), isTree || call.Flags.Switch("sort"));
        if (key == "/" && response.Node.Nodes.Count == 0)
        {
            await call.OnNothingFound();
        }

        if (isTree && call.Format == "simple")
        {
            call.Console.Output.WriteLine(response.Node.Key);
            DrawChildren(call.Console.Output, response.Node, indent: "");
            return ExitCode.Success;
        }

        if (call.Format != "simple")
        {
            EventPrinter.Print(call, response);
            return ExitCode.Success;
        }

        if (!response.Node.IsDirectory)
        {
            call.Console.Output.WriteLine(response.Node.Key);
        }

        PrintAll(call, response.Node.Nodes);
        return ExitCode.Success;
    }

    private static void DrawChildren(TextWriter output, KeyNode directory, string indent)
    {
        foreach (var node in directory.Nodes)
        {
            var isLast = node == directory.Nodes[^1];
            var name = node.Key[(node.Key.LastIndexOf('/') + 1)..];
            output.WriteLine(
                $"{indent}{(isLast ? "└── " : "├── ")}{name}{(node.IsDirectory ? "/" : $" = {SingleLine.Escape(node.Value ?? "")}")}");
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
        return V2KeyInvocation.SendAsync(call, (keys, token) => keys.GetAsync(key, options, token));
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
