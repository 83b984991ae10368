using System.Text.Json;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Printing;

/// <summary>Prints the results of the data directory commands, as text or as JSON.</summary>
internal static class ResultPrinter
{
    /// <summary>Prints one result and flushes it, because the next file may take a long time.</summary>
    public static void Print(Invocation call, string line, Action<Utf8JsonWriter> writeFields)
    {
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, writeFields);
        }
        else
        {
            call.Console.Output.WriteLine(line);
        }

        call.Console.Output.Flush();
    }
}
