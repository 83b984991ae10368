using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Printing;

/// <summary>Prints the result of a key command in the format that <c>--output</c> selects.</summary>
internal static class EventPrinter
{
    public static void Print(Invocation call, KeyAnswer response)
    {
        var output = call.Console.Output;
        switch (call.Format)
        {
            case "simple":
                output.WriteLine(response.Event.Action == KeyAction.Delete
                    ? $"PrevNode.Value: {response.Event.PreviousNode?.Value}"
                    : response.Node.Value);
                break;
            case "extended":
                PrintExtended(output, response);
                break;
            case "json":
                output.WriteLine(EtcdctlEventJson.Write(response.Json));
                break;
            default:
                call.Console.Errors.WriteLine($"Unsupported output format: {call.Format}");
                break;
        }
    }

    private static void PrintExtended(TextWriter output, KeyAnswer response)
    {
        var node = response.Node;
        output.WriteLine($"Key: {node.Key}");
        output.WriteLine($"Created-Index: {node.CreatedIndex}");
        output.WriteLine($"Modified-Index: {node.ModifiedIndex}");
        if (response.Event.PreviousNode is { } previous)
        {
            output.WriteLine($"PrevNode.Value: {previous.Value}");
        }

        output.WriteLine($"TTL: {(long)(node.TimeToLive?.TotalSeconds ?? 0)}");
        output.WriteLine($"Index: {response.StoreIndex}");
        if (response.Event.Action != KeyAction.Delete)
        {
            output.WriteLine();
            output.WriteLine(node.Value);
        }
    }
}
