using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Prints what an undo does, or would do.</summary>
internal sealed class UndoReport(Invocation call)
{
    private const int ValueCharsMax = 60;

    private long _changes;
    private long _conflicts;
    private long _tooLarge;
    private UndoSpace? _rehearsal;

    public bool IsDryRun => _rehearsal is not null || call.Flags.Switch("dry-run");

    public void Note(string text)
    {
        if (_rehearsal is null)
        {
            call.Console.Errors.WriteLine(text);
            call.Console.Errors.Flush();
        }
    }

    /// <summary>Ends the command before its first write. A dry run goes on.</summary>
    public void Refuse(int exitCode, string reason) =>
        Note(IsDryRun ? $"Note: {reason}" : throw new CommandException(exitCode, $"Error:  {reason}\nNothing was changed."));

    /// <summary>Makes a silent dry run, whose changes go to <paramref name="room"/>.</summary>
    public async Task RehearseAsync(UndoSpace room, Func<Task> undo)
    {
        _rehearsal = room;
        await undo();
        _rehearsal = null;
    }

    /// <param name="key">The key.</param>
    /// <param name="present">Its value in the cluster; null if it has none.</param>
    /// <param name="wanted">Its value in the backup; null if it has none.</param>
    /// <param name="isConflict">Whether it was left alone.</param>
    public void Add(string key, byte[]? present, byte[]? wanted, bool isConflict)
    {
        if (_rehearsal is not null)
        {
            if (!isConflict)
            {
                _rehearsal.Add(key, present, wanted);
            }

            return;
        }

        (_changes, _conflicts) = isConflict ? (_changes, _conflicts + 1) : (_changes + 1, _conflicts);
        var (sign, action) = isConflict ? ('!', "conflict")
            : present is null ? ('+', "create") : wanted is null ? ('-', "delete") : ('~', "update");
        var detail = isConflict ? ": changed meanwhile, and left alone"
            : !IsDryRun ? "" // Values may be secrets, and the output of a real run ends up in logs.
            : sign == '~' && present.AsSpan().SequenceEqual(wanted) ? ": its TTL or lease"
            : $": {string.Join(" -> ", new[] { present, wanted }.OfType<byte[]>().Select(Shorten))}";
        Print(sign, action, key, detail);
    }

    /// <summary>Reports a key whose request the cluster has refused for its size.</summary>
    public void AddTooLarge(string key)
    {
        _tooLarge++;
        Print('!', "tooLarge", key, ": too large for a request, and left alone");
    }

    public int Finish(ArchivePoint point)
    {
        var keys = Pluralizer.Keys(_changes);
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(
                IsDryRun ? $"{keys} would be put back to {point}. Nothing was changed." : $"{keys} put back to {point}.");
        }

        var errors = new List<string>();
        if (_conflicts > 0)
        {
            errors.Add($"Error:  {Pluralizer.Keys(_conflicts)} changed meanwhile. To overwrite that too, repeat the command.");
        }

        if (_tooLarge > 0)
        {
            errors.Add($"Error:  {Pluralizer.Keys(_tooLarge)} did not fit in a request. Take such a value from a restored cluster, or "
                + "for v3 raise --max-request-bytes and repeat the command.");
        }

        return errors is [] ? ExitCode.Success : throw new CommandException(ExitCode.ServerError, string.Join('\n', errors));
    }

    private void Print(char sign, string action, string key, string detail) =>
        ResultPrinter.Print(call, $"{sign} {SingleLine.Escape(key)}{detail}", json =>
        {
            json.WriteString("action", action);
            json.WriteString("key", RawText.Printable(key));
        });

    private static string Shorten(byte[] value) =>
        SingleLine.Escape(ArgumentBytes.Decode(value.AsSpan(0, Math.Min(value.Length, ValueCharsMax))))
        + (value.Length > ValueCharsMax ? $"... ({value.Length} bytes)" : "");
}
