using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>Prints pending changes or differences.</summary>
internal static class ChangePrinter
{
    public static void Print(Invocation call, IReadOnlyList<SubtreeChange> changes, string top)
    {
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json => json.WriteObjects("changes", changes, change =>
            {
                json.WriteString("key", Printable(change.FullKey(top)));
                json.WriteString("before", Printable(change.Before?.Value));
                json.WriteString("after", Printable(change.After?.Value));
            }));
            return;
        }

        foreach (var change in changes)
        {
            var color = change.Before is null ? TerminalColor.Good : change.After is null ? TerminalColor.Bad : TerminalColor.Warning;
            call.Console.Output.WriteLine(call.Console.Colorize(change.Describe(top), color));
        }
    }

    private static string? Printable(string? text) => text is null ? null : RawText.Printable(text);
}
