using System.Text.Json;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>Prints the result of <c>diff</c>: a unified diff, a list of names, or a line of JSON for each key.</summary>
/// <param name="call">The invocation.</param>
/// <param name="keys">Names the objects.</param>
/// <param name="then">The first point in time, such as "at revision 5".</param>
/// <param name="later">The second.</param>
internal sealed class DiffPrinter(Invocation call, PastKeys keys, string then, string later)
{
    /// <summary>Returns the exit code.</summary>
    public int Print(List<KeyDifference> differences)
    {
        var count = differences.Count(Print);
        call.Console.Output.Flush();
        if (count == 0)
        {
            call.Console.Errors.WriteLine($"No difference between the keys {then} and {later}.");
        }

        return count > 0 && call.Flags.Switch("exit-code") ? ExitCode.Differs : ExitCode.Success;
    }

    private static void WriteSide(Utf8JsonWriter json, string name, KeyValue? pair, ComparedValues.Side side)
    {
        if (pair is not null && side.Decoded is { } decoded)
        {
            json.WritePropertyName(name);
            decoded.Tree.WriteTo(json);
        }
    }

    /// <summary>Returns false if only that has changed which a diff leaves out.</summary>
    private bool Print(KeyDifference change)
    {
        var diff = new ValueDiff(call, change.Key.ToStringUtf8(), change.Before?.Value.Memory, change.After?.Value.Memory);
        if (diff.IsEmpty && !change.ChangesExpiry)
        {
            return false;
        }

        var found = diff.IsObject ? keys.Identify(change.Key, diff.Objects.After.Decoded ?? diff.Objects.Before.Decoded) : null;
        var name = PastKeys.NameOf(change.Key, found);
        var type = change.Before is null ? "CREATE" : change.After is null ? "DELETE" : "UPDATE";
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json => Write(json, change, type, found, diff));
        }
        else if (call.Flags.Switch("name-only"))
        {
            call.Console.Output.WriteLine($"{type} {name}");
        }
        else
        {
            string[] header = [$"--- {name}, {Absent(change.Before)}{then}", $"+++ {name}, {Absent(change.After)}{later}"];
            string[] expiry = !change.ChangesExpiry ? []
                : [change.After?.Lease == 0 ? "\\ It has lost its lease or TTL" : "\\ It has got a lease or a TTL, and will expire"];
            UnifiedDiff.Print(call.Console, header.Concat(diff.IsEmpty ? [] : diff.ToLines()).Concat(expiry), indent: "");
        }

        return true;

        static string Absent(KeyValue? pair) => pair is null ? "absent " : "";
    }

    private void Write(Utf8JsonWriter json, KeyDifference change, string type, ObjectKey? found, ValueDiff diff)
    {
        json.WriteString("change", type);
        json.WriteString("key", RawText.Printable(ArgumentBytes.Decode(change.Key.Span)));
        if (change.ChangesExpiry)
        {
            json.WriteBoolean("expires", change.After?.Lease != 0);
        }

        if (found is { } one)
        {
            json.WriteString("kind", RawText.Printable(one.Kind));
            json.WriteString("namespace", RawText.Printable(one.Namespace));
            json.WriteString("name", RawText.Printable(one.Name));
        }

        if (!call.Flags.Switch("name-only"))
        {
            diff.Write(json);
            WriteSide(json, "before", change.Before, diff.Objects.Before);
            WriteSide(json, "after", change.After, diff.Objects.After);
        }
    }
}
