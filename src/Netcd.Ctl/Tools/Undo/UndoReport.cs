using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;

namespace Netcd.Ctl.Tools.Undo;

/// <summary>Prints what an undo does, or would do.</summary>
internal sealed class UndoReport(Invocation call)
{
    private const int ValueCharsMax = 60;

    private long _conflicts;
    private long _tooLarge;
    private long _leasesEnded;
    private long _leasesHeld;
    private Action<string, byte[]?, byte[]?>? _rehearsal;

    /// <summary>The keys that were changed, or would be.</summary>
    public long Changes { get; private set; }

    public Decryptor Decryptor { get; } = new(call);

    public bool IsDryRun => _rehearsal is not null || call.Flags.Switch("dry-run");

    public void Note(string text)
    {
        if (_rehearsal is null)
        {
            call.Console.Note(text);
        }
    }

    /// <summary>Ends the command before its first write. A dry run goes on.</summary>
    public void Refuse(int exitCode, string reason) =>
        Note(IsDryRun ? $"Note: {reason}" : throw CommandException.Error(exitCode, $"{reason}\nNothing was changed."));

    /// <summary>Makes a silent dry run, which passes each key with its present and its wanted value to a function.</summary>
    public async Task RehearseAsync(Action<string, byte[]?, byte[]?> onChange, Func<Task> undo)
    {
        _rehearsal = onChange;
        await undo();
        _rehearsal = null;
    }

    /// <param name="key">The key.</param>
    /// <param name="present">Its value in the cluster; null if it has none.</param>
    /// <param name="wanted">Its value in the source; null if it has none.</param>
    /// <param name="isConflict">Whether it was left alone.</param>
    public void Add(string key, byte[]? present, byte[]? wanted, bool isConflict)
    {
        if (_rehearsal is not null)
        {
            if (!isConflict)
            {
                _rehearsal(key, present, wanted);
            }

            return;
        }

        (Changes, _conflicts) = isConflict ? (Changes, _conflicts + 1) : (Changes + 1, _conflicts);
        var (sign, action) = isConflict ? ('!', "conflict")
            : present is null ? ('+', "create") : wanted is null ? ('-', "delete") : ('~', "update");
        if (isConflict || !IsDryRun || call.WantsJson) // Values may be secrets, and the output of a real run ends up in logs.
        {
            Print(sign, action, key, isConflict ? ": changed meanwhile, and left alone" : "");
            return;
        }

        var values = new[] { present, wanted }.OfType<byte[]>().ToList();
        var diff = Compare(ByteString.CopyFrom(ArgumentBytes.Encode(key)), present, wanted);
        var needsDiff = sign == '~'
            && (diff.IsObject || values.Exists(static one => one.Length > ValueCharsMax || one.Contains((byte)'\n')));
        var detail = sign == '~' && present.AsSpan().SequenceEqual(wanted) ? ": its TTL or lease"
            : needsDiff && diff.IsEmpty ? ": its managedFields"
            : needsDiff || diff.IsObject ? ""
            : $": {string.Join(" -> ", values.Select(Shorten))}";
        Print(sign, action, key, detail);
        UnifiedDiff.Print(call.Console, needsDiff ? diff.ToLines() : [], indent: "  ");
    }

    /// <summary>Returns the diff of a dry run. An absent value is null.</summary>
    public ValueDiff Compare(ByteString key, byte[]? present, byte[]? wanted)
    {
        return new(call, key.ToStringUtf8(), Open(present)?.Value.Memory, Open(wanted)?.Value.Memory);

        KeyValue? Open(byte[]? value) =>
            value is null ? null : Decryptor.Open(new() { Key = key, Value = UnsafeByteOperations.UnsafeWrap(value) });
    }

    /// <summary>Reports a key whose request the cluster has refused for its size.</summary>
    public void AddTooLarge(string key)
    {
        _tooLarge++;
        Print('!', "tooLarge", key, ": too large for a request, and left alone");
    }

    /// <summary>Reports a key that would never expire without its lease.</summary>
    public void AddLeaseEnded(string key)
    {
        if (_rehearsal is null)
        {
            _leasesEnded++;
            Print('!', "leaseEnded", key, ": its lease has expired or was revoked, and its TTL is unknown");
        }
    }

    /// <summary>Reports a key that was left to the running program whose lease it has. That is no error.</summary>
    public void AddLeaseHeld(string key)
    {
        if (_rehearsal is null)
        {
            _leasesHeld++;
            Print('=', "leaseHeld", key, ": another live lease holds it, so it is left alone");
        }
    }

    public static CommandException NeverExisted(PastSource source, string key) => CommandException.Usage(
        $"{SingleLine.Escape(key)} is neither in {source.Name} at {source.Point}, nor in the cluster now. Check the name, --api and the "
            + "point in time");

    /// <param name="point">The point in time.</param>
    /// <param name="lastStep">Ends the output; null for none.</param>
    public int Finish(PastPoint point, string? lastStep)
    {
        var keys = Pluralizer.Keys(Changes);
        if (!call.WantsJson)
        {
            call.Console.Output.WriteLine(
                IsDryRun ? $"{keys} would be put back to {point}. Nothing was changed." : $"{keys} put back to {point}.");
        }

        if (_leasesHeld > 0)
        {
            call.Console.Output.Flush();
            Note($"Note: a running program may rely on the {Pluralizer.Keys(_leasesHeld)} that another lease holds. To undo such a key "
                + "all the same, give its name with --exact. To undo all of them, add --allow-conflicts.");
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

        if (_leasesEnded > 0 && !IsDryRun)
        {
            errors.Add($"Error:  {Pluralizer.Keys(_leasesEnded)} had a lease of unknown TTL. Give --backup-url, or --snapshot with a file "
                + "from before the lease expired or was revoked.");
        }

        return End(errors, lastStep);
    }

    /// <summary>Returns success if there are no errors. The last step goes to standard error, after all else.</summary>
    public int End(IReadOnlyList<string> errors, string? lastStep)
    {
        call.Console.Output.Flush();
        if (errors is not [])
        {
            throw new CommandException(ExitCode.ServerError, string.Join('\n', lastStep is null ? errors : [.. errors, lastStep]));
        }

        if (lastStep is not null)
        {
            Note(lastStep);
        }

        return ExitCode.Success;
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
