using System.Text.Json;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>Prints the result of <c>diff</c>: a unified diff, a list of names, or a line of JSON for each key.</summary>
/// <param name="call">The invocation.</param>
/// <param name="keys">Names the objects.</param>
/// <param name="then">The first point in time, such as "at revision 5".</param>
/// <param name="later">The second.</param>
internal sealed class DiffPrinter(Invocation call, PastKeys keys, string then, string later)
{
    private readonly RoutineChanges? _routine = keys.Objects is { } objects ? new(call, objects) : null;

    /// <summary>Returns the exit code. That depends neither on the format, nor on what is left out.</summary>
    public int Print(List<KeyDifference> differences)
    {
        var found = differences.FindAll(Print);
        call.Console.Output.Flush();
        _routine?.PrintCount();
        if (found is [])
        {
            call.Console.Errors.WriteLine($"No difference between the keys {then} and {later}.");
        }

        var differs = found.Exists(one => keys.Registry?.Decode(one.Key.Span) is not { } key || _routine?.IsUnaskedEphemeral(key) != true);
        return differs && call.Flags.Switch("exit-code") ? ExitCode.Differs : ExitCode.Success;
    }

    private static IReadOnlyList<string> FindManagers(KeyDifference change)
    {
        var before = Decode(change.Before);
        return Decode(change.After) is not { } after || (before is null && change.Before is not null) ? []
            : change.After?.Version == change.Before?.Version + 1 && change.After?.CreateRevision == change.Before?.CreateRevision
                ? FieldManagers.OfWrite(before, after, time: null)
            : FieldManagers.OfWrites(before, after);

        static KubernetesObject? Decode(KeyValue? pair) => new EncodedValue(pair?.Value.Memory ?? default).Decode(out _);
    }

    private static void WriteSide(Utf8JsonWriter json, string name, KeyValue? pair, ComparedValues.Side side)
    {
        if (pair is not null && side.Decoded is { } decoded)
        {
            json.WritePropertyName(name);
            decoded.Tree.WriteTo(json);
        }
    }

    /// <summary>Returns false if only the managedFields have changed, or the encryption.</summary>
    private bool Print(KeyDifference stored)
    {
        var change = stored with { Before = keys.Decryptor.Open(stored.Before), After = keys.Decryptor.Open(stored.After) };
        var diff = new ValueDiff(call, change.Key.ToStringUtf8(), change.Before?.Value.Memory, change.After?.Value.Memory);
        if (diff.IsEmpty && !change.ChangesExpiry)
        {
            return false;
        }

        if (keys.Registry?.Decode(change.Key.Span) is { } key && _routine?.LeavesOut(key, change.Before, change.After) == true)
        {
            return true;
        }

        var managers = diff.IsObject ? FindManagers(change) : [];
        var found = diff.IsObject ? keys.Identify(change.Key, diff.Objects.After.Decoded ?? diff.Objects.Before.Decoded) : null;
        var name = PastKeys.NameOf(change.Key, found);
        var type = change.Before is null ? "CREATE" : change.After is null ? "DELETE" : "UPDATE";
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json => Write(json, change, type, found, managers, diff));
        }
        else if (call.Flags.Switch("name-only"))
        {
            call.Console.Output.WriteLine($"{type} {name}");
        }
        else
        {
            var via = managers is [] ? "" : SingleLine.Escape($", via {string.Join(" and ", managers)}");
            string[] header = [$"--- {name}, {Absent(change.Before)}{then}", $"+++ {name}, {Absent(change.After)}{later}{via}"];
            string[] expiry = !change.ChangesExpiry ? []
                : [change.After?.Lease == 0 ? "\\ It has lost its lease or TTL" : "\\ It has got a lease or a TTL, and will expire"];
            UnifiedDiff.Print(call.Console, header.Concat(diff.IsEmpty ? [] : diff.ToLines()).Concat(expiry), indent: "");
        }

        return true;

        static string Absent(KeyValue? pair) => pair is null ? "absent " : "";
    }

    private void Write(
        Utf8JsonWriter json, KeyDifference change, string type, ObjectKey? found, IReadOnlyList<string> managers, ValueDiff diff)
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
            json.WriteTexts("managers", managers);
        }

        if (!call.Flags.Switch("name-only"))
        {
            diff.Write(json);
            WriteSide(json, "before", change.Before, diff.Objects.Before);
            WriteSide(json, "after", change.After, diff.Objects.After);
        }
    }
}
