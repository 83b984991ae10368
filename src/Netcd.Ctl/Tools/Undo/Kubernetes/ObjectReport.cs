using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Undo.Kubernetes;

/// <summary>Prints objects by kind, with what an undo has done to each, or would do. Only a dry run prints values.</summary>
internal sealed class ObjectReport(Invocation call, UndoContext context, UndoReport checks, bool namesNamespaces)
{
    /// <summary>With JSON, the output has only the objects.</summary>
    public void Say(string line)
    {
        var output = call.WantsJson ? call.Console.Errors : call.Console.Output;
        output.WriteLine(line);
        output.Flush();
    }

    public int Finish(List<PlannedObject> objects, bool isRestartDue)
    {
        if (call.WantsJson)
        {
            objects.ForEach(PrintJson);
        }
        else
        {
            PrintByKind(objects);
        }

        var created = objects.FindAll(static one => one.State == UndoState.Create);
        if (created.Count(static one => one.Wanted.EncryptionKey is not null) is > 0 and var encrypted)
        {
            Say($"Encrypted at rest: {Count(encrypted)}. Their owners are unknown, so a running operator may recreate one first.");
        }

        var reverted = objects.Count(static one => one.State == UndoState.Update);
        if (created is not [] || reverted == 0)
        {
            Say("This restores objects, not the contents of volumes.");
        }

        Say($"{Count(created.Count + reverted)} {(checks.IsDryRun ? "would be put back. Nothing was changed" : "put back")}.");
        context.Steps.Lines.ToList().ForEach(checks.Note);
        if (checks.IsDryRun)
        {
            return ExitCode.Success;
        }

        var failed = objects.Count(static one => one.State == UndoState.Failed);
        string[] errors = failed > 0 ? [$"Error:  {Count(failed)} could not be put back. The output says why."]
            : context.Steps.AreRequired ? ["Error:  not everything is back. The output has the steps."]
            : [];
        return checks.End(errors, isRestartDue ? UndoSteps.Restart : null);
    }

    private static string Count(int objects) => Pluralizer.Of(objects, "object", "objects");

    private static IEnumerable<IGrouping<string, PlannedObject>> ByKind(IEnumerable<PlannedObject> objects) => objects
        .OrderBy(static one => one.Key.Namespace != "").ThenBy(static one => one.Key.Kind, StringComparer.Ordinal)
        .GroupBy(static one => SingleLine.Escape(one.Key.Kind));

    private void PrintByKind(List<PlannedObject> objects)
    {
        var output = call.Console.Output;
        var isCounted = objects.ToLookup(static one => one.State is UndoState.Kept or UndoState.LeftOut);
        foreach (var kind in ByKind(isCounted[false]))
        {
            output.WriteLine(kind.Key);
            foreach (var one in kind)
            {
                var sign = one.State switch { UndoState.Create => '+', UndoState.Update => '~', UndoState.Exists => '=', _ => '!' };
                var name = namesNamespaces && one.Key.Namespace != "" ? $"{one.Key.Name} in {one.Key.Namespace}" : one.Key.Name;
                output.WriteLine($"  {sign} {SingleLine.Escape(one.Note == "" ? name : $"{name}: {one.Note}")}");
                if (checks.IsDryRun && one is { State: UndoState.Update, Present: { } present })
                {
                    var diff = checks.Compare(present.Pair.Key, present.Pair.Value.ToByteArray(), one.Wanted.Pair.Value.ToByteArray());
                    UnifiedDiff.Print(call.Console, diff.ToLines(), indent: "    ");
                }
            }
        }

        foreach (var reason in isCounted[true].GroupBy(static one => one.Note))
        {
            var counts = ByKind(reason).Select(static kind => $"{kind.Key} ({kind.Count()})");
            output.WriteLine($"Left out, since {reason.Key}: {string.Join(", ", counts)}.");
        }
    }

    private void PrintJson(PlannedObject planned) => JsonLine.Print(call.Console.Output, json =>
    {
        json.WriteString("action", planned.State switch
        {
            UndoState.Create => "create",
            UndoState.Update => "update",
            UndoState.Kept => "kept",
            UndoState.Exists => "exists",
            UndoState.LeftOut => "leftOut",
            _ => "failed",
        });
        json.WriteString("key", RawText.Printable(context.Registry.Keys.PathOf(planned.Key)));
        json.WriteString("kind", RawText.Printable(planned.Key.Kind));
        json.WriteString("namespace", RawText.Printable(planned.Key.Namespace));
        json.WriteString("name", RawText.Printable(planned.Key.Name));
        json.WriteString("note", RawText.Printable(planned.Note));
    });
}
