using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Migration;

/// <summary>Prints the course of a migration to standard error, and its changes or result to standard output.</summary>
internal sealed class MigrationReport(Invocation call, MigrationPlan plan)
{
    private readonly HashSet<string> _omitted = new(StringComparer.Ordinal);

    public void Say(string line) => call.Console.Note(line);

    /// <summary>Names something that is not carried over, once.</summary>
    public void Omit(string what, string reason)
    {
        if (_omitted.Add(what))
        {
            Say(SingleLine.Escape($"Not carried: {what}: {reason}."));
        }
    }

    /// <summary>Names the directories and values that v3 does not get.</summary>
    public void OmitKeys(Migrator migrator)
    {
        foreach (var path in migrator.Source.EmptyDirectories.Order(StringComparer.Ordinal))
        {
            Omit($"the directory {InvalidUtf8.Show(path)}", "it is empty or has only hidden keys, and v3 has no directories");
        }

        foreach (var path in migrator.Source.SkippedKeys.Order(StringComparer.Ordinal))
        {
            Omit(
                $"the hidden key {InvalidUtf8.Show(path)}",
                "it has changed during this run. If it still exists, run the command again with --hidden");
        }

        foreach (var path in migrator.Source.Unreadable)
        {
            Omit($"the key {InvalidUtf8.Show(path)}", InvalidUtf8.Reason);
        }

        foreach (var path in migrator.Source.Values.Keys)
        {
            if (migrator.Target.Oversized.Count > 0 && migrator.Target.Oversized.Contains(plan.TargetOf(path)))
            {
                Omit($"the value of {InvalidUtf8.Show(path)}", "it exceeds the target's --max-request-bytes");
            }
        }
    }

    /// <summary>Prints the changes of a dry run.</summary>
    public void PrintChanges(Migrator migrator, IEnumerable<MigratedKey> changes) =>
        ChangePrinter.Print(call, [.. changes.Select(change => ToChange(migrator, change))], plan.Prefix);

    /// <summary>Prints the result of the verification.</summary>
    /// <returns>The exit code.</returns>
    public int PrintResult(Migrator migrator, MigratedKey[] differences)
    {
        var (keys, index, revision) = (migrator.Source.Values.Count, migrator.Source.IndexOf(plan.Top), migrator.Target.Revision);
        string[] unreadable = [.. migrator.Source.Unreadable.Select(path => InvalidUtf8.Show(plan.TargetOf(path).ToStringUtf8()))];
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json =>
            {
                json.WriteNumber("keys", keys);
                json.WriteNumber("v2Index", index);
                json.WriteNumber("v3Revision", revision);
                json.WriteTexts("differences", differences.Select(key => key.Key.ToStringUtf8()).Concat(unreadable));
                json.WriteTexts("notCarried", _omitted);
            });
        }
        else if (differences.Length == 0 && unreadable.Length > 0)
        {
            Say("v3 has all other keys. Write those with invalid UTF-8 to v3 yourself, or replace them in v2 and run this command again.");
        }
        else if (differences.Length == 0)
        {
            call.Console.Output.WriteLine(
                $"Verified: v2 at index {index} and v3 at revision {revision} have the same {Pluralizer.Keys(keys)}.");
        }
        else
        {
            PrintChanges(migrator, differences);
            Say($"{Pluralizer.Of(differences.Length, "key differs", "keys differ")}. "
                + (differences.All(key => migrator.Target.Oversized.Contains(key.Key))
                    ? "Raise --max-request-bytes there, and run this command again."
                    : "v2 clients still write: stop them, and run this command again."));
        }

        return differences.Length + unreadable.Length == 0 ? ExitCode.Success : ExitCode.ServerError;
    }

    private SubtreeChange ToChange(Migrator migrator, MigratedKey change)
    {
        var path = plan.RelativeOf(change.Key);
        var ttl = change.Expiry - migrator.Now is { } left ? Math.Max(1, (long)Math.Ceiling(left.TotalSeconds)) : (long?)null;
        return new SubtreeChange(
            migrator.Target.Keys.GetValueOrDefault(change.Key) is { } old ? new SubtreeEntry(path, old.Value.ToStringUtf8(), null) : null,
            change.Value is null ? null : new SubtreeEntry(path, change.Value, ttl))
        {
            IsV3 = true,
        };
    }
}
