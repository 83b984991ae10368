using System.Text.Json;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Recovery;

/// <summary>What the commands for data directories print: a line for people, or a document of JSON for programs.</summary>
internal static class ResultPrinter
{
    /// <summary>Prints one at once, for the next file may take long.</summary>
    public static void Tell(Invocation call, string line, Action<Utf8JsonWriter> writeFields)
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
