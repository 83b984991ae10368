using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Output;

/// <summary>Shows what was done to a key, in the format that <c>--output</c> asks for.</summary>
internal static class EventPrinter
{
    public static void Print(Invocation call, KeyAnswer answer)
    {
        var output = call.Console.Output;
        switch (call.Format)
        {
            case "simple":
                output.WriteLine(answer.Event.Action == KeyAction.Delete
                    ? $"PrevNode.Value: {answer.Event.PreviousNode?.Value}"
                    : answer.Node.Value);
                break;
            case "extended":
                PrintExtended(output, answer);
                break;
            case "json":
                output.WriteLine(EtcdctlEventJson.Write(answer.Json));
                break;
            default:
                call.Console.Errors.WriteLine($"Unsupported output format: {call.Format}");
                break;
        }
    }

    private static void PrintExtended(TextWriter output, KeyAnswer answer)
    {
        var node = answer.Node;
        output.WriteLine($"Key: {node.Key}");
        output.WriteLine($"Created-Index: {node.CreatedIndex}");
        output.WriteLine($"Modified-Index: {node.ModifiedIndex}");
        if (answer.Event.PreviousNode is { } previous)
        {
            output.WriteLine($"PrevNode.Value: {previous.Value}");
        }

        output.WriteLine($"TTL: {(long)(node.TimeToLive?.TotalSeconds ?? 0)}");
        output.WriteLine($"Index: {answer.StoreIndex}");
        if (answer.Event.Action != KeyAction.Delete)
        {
            output.WriteLine();
            output.WriteLine(node.Value);
        }
    }
}
