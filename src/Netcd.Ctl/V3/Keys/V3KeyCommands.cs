using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Reading;

namespace Netcd.Ctl.V3.Keys;

/// <summary>The v3 commands <c>get</c>, <c>put</c>, <c>del</c> and <c>compaction</c>.</summary>
internal static class V3KeyCommands
{
    private const string PrefixAndFromKey = "`--prefix` and `--from-key` cannot be set at the same time, choose one";
    private const string PutNeedsValue = "put command needs 1 argument and input from stdin or 2 arguments";

    public static CommandFlag ConsistencyFlag { get; } =
        new(FlagKind.Text, "consistency", "Linearizable(l) or Serializable(s)", "l") { Choices = ["l", "s"] };

    public static Command Get { get; } = new("get", "Gets the key or a range of keys")
    {
        Arguments = "[options] <key> [range_end]",
        Flags =
        [
            ConsistencyFlag,
            new(FlagKind.Text, "order", "Order of results; ASCEND or DESCEND (ASCEND by default)") { Choices = ["ASCEND", "DESCEND"] },
            new(FlagKind.Text, "sort-by", "Sort target; CREATE, KEY, MODIFY, VALUE, or VERSION")
            {
                Choices = ["CREATE", "KEY", "MODIFY", "VALUE", "VERSION"],
            },
            new(FlagKind.Number, "limit", "Maximum number of results"),
            new(FlagKind.Switch, "prefix", "Get keys with matching prefix"),
            new(FlagKind.Switch, "from-key", "Get keys that are greater than or equal to the given key using byte compare"),
            new(FlagKind.Number, "rev", "Specify the kv revision"),
            new(FlagKind.Switch, "keys-only", "Get only the keys"),
            new(FlagKind.Switch, "count-only", "Get only the count"),
            new(FlagKind.Switch, "print-value-only", "Only write values when using the \"simple\" output format"),
            new(FlagKind.Number, "min-create-rev", "Minimum create revision") { IsOfEtcd36 = true },
            new(FlagKind.Number, "max-create-rev", "Maximum create revision") { IsOfEtcd36 = true },
            new(FlagKind.Number, "min-mod-rev", "Minimum modification revision") { IsOfEtcd36 = true },
            new(FlagKind.Number, "max-mod-rev", "Maximum modification revision") { IsOfEtcd36 = true },
            new(FlagKind.Switch, "stream", "Use the RangeStream RPC") { IsOfEtcd36 = true },
            .. PastGet.Flags,
        ],
        Run = GetAsync,
    };

    public static Command Put { get; } = new("put", "Puts the given key into the store")
    {
        Arguments = "[options] <key> <value> (<value> can also be given from stdin)",
        Description = """
            Puts the given key into the store.

            When <value> begins with '-', <value> is interpreted as a flag.
            Insert '--' for workaround:

            $ put <key> -- <value>
            $ put -- <key> <value>

            If <value> isn't given as a command line argument and '--ignore-value' is not specified,
            this command tries to read the value from standard input.

            If <lease> isn't given as a command line argument and '--ignore-lease' is not specified,
            this command tries to read the value from standard input.

            For example,
            $ cat file | put <key>
            will store the content of the file to <key>.
            """,
        Flags =
        [
            new(FlagKind.Text, "lease", "lease ID (in hexadecimal) to attach to the key", "0"),
            new(FlagKind.Switch, "prev-kv", "return the previous key-value pair before modification"),
            new(FlagKind.Switch, "ignore-value", "updates the key using its current value"),
            new(FlagKind.Switch, "ignore-lease", "updates the key using its current lease"),
        ],
        SurplusAdvice = static _ => "Put a value that has blanks in quotes",
        Run = call =>
        {
            var request = PutRequestOf(call);
            return V3Session.RunAsync(call, waitsForever: false, client => client.Keys.PutAsync(request), KeyResults.Of);
        },
    };

    public static Command Delete { get; } = new("del", "Removes the specified key or range of keys [key, range_end)")
    {
        Arguments = "[options] <key> [range_end]",
        Flags =
        [
            new(FlagKind.Switch, "prefix", "delete keys with matching prefix"),
            new(FlagKind.Switch, "prev-kv", "return deleted key-value pairs"),
            new(FlagKind.Switch, "from-key", "delete keys that are greater than or equal to the given key using byte compare"),
            new(FlagKind.Switch, "range", "delete range of keys"),
        ],
        Run = call =>
        {
            var request = DeleteRequestOf(call.Flags, call.Console.Errors);
            return V3Session.RunAsync(call, waitsForever: false, DeleteAsync, KeyResults.Of);

            async Task<DeleteRangeResponse> DeleteAsync(NetcdV3Client client)
            {
                var response = await client.Keys.DeleteAsync(request);
                await (response.Deleted == 0 ? call.OnNothingFound() : Task.CompletedTask);
                return response;
            }
        },
    };

    public static Command Compaction { get; } = new("compaction", "Compacts the event history in etcd")
    {
        Arguments = "[options] <revision>",
        Flags = [new(FlagKind.Switch, "physical", "'true' to wait for compaction to physically remove all old revisions")],
        Activity = "compacting",
        Run = call =>
        {
            V3Exit.Require(call.Arguments.Count == 1, "compaction command needs 1 argument");
            var revision = GoStrings.ParseInt(call.Arguments[0], radix: 10, problem => V3Exit.Error(V3Exit.Failure, problem));
            return V3Session.RunAsync(
                call,
                waitsForever: false,
                client => client.Keys.CompactAsync(new() { Revision = revision, Physical = call.Flags.Switch("physical") }),
                _ => V3Report.Always($"compacted revision {revision}"));
        },
    };

    public static ByteString BytesOf(string argument) => UnsafeByteOperations.UnsafeWrap(ArgumentBytes.Encode(argument));

    public static RangeRequest RangeRequestOf(ParsedFlags flags)
    {
        V3Exit.Require(flags.Arguments.Count > 0, "get command needs one argument as key and an optional argument as range_end");
        V3Exit.Require(!flags.Switch("prefix") || !flags.Switch("from-key"), PrefixAndFromKey);
        V3Exit.Require(
            !flags.Switch("keys-only") || !flags.Switch("count-only"),
            "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
        var isSerializable = IsSerializable(flags);
        var range = RangeOf(flags);
        var order = flags.Text("order").ToUpperInvariant() switch
        {
            "" => RangeRequest.Types.SortOrder.None,
            "ASCEND" => RangeRequest.Types.SortOrder.Ascend,
            "DESCEND" => RangeRequest.Types.SortOrder.Descend,
            _ => throw V3Exit.Error(V3Exit.BadFeature, $"bad sort order {flags.Text("order")}"),
        };
        var target = flags.Text("sort-by").ToUpperInvariant() switch
        {
            "" or "KEY" => RangeRequest.Types.SortTarget.Key,
            "CREATE" => RangeRequest.Types.SortTarget.Create,
            "MODIFY" => RangeRequest.Types.SortTarget.Mod,
            "VALUE" => RangeRequest.Types.SortTarget.Value,
            "VERSION" => RangeRequest.Types.SortTarget.Version,
            _ => throw V3Exit.Error(V3Exit.BadFeature, $"bad sort target {flags.Text("sort-by")}"),
        };
        var created = RevisionFilterOf(flags, "create", "Create");
        var modified = RevisionFilterOf(flags, "mod", "Mod");
        return new RangeRequest
        {
            Key = range.Key,
            RangeEnd = range.End,
            Limit = flags.Number("limit"),
            Revision = Math.Max(flags.Number("rev"), 0),

            // Keys are stored in ascending order; asking for it would make the server sort them.
            SortOrder = (order, target) is (RangeRequest.Types.SortOrder.Ascend, RangeRequest.Types.SortTarget.Key) ? default : order,
            SortTarget = target,
            Serializable = isSerializable,
            KeysOnly = flags.Switch("keys-only"),
            CountOnly = flags.Switch("count-only"),
            MinCreateRevision = created.Min,
            MaxCreateRevision = created.Max,
            MinModRevision = modified.Min,
            MaxModRevision = modified.Max,
        };
    }

    /// <summary>Reads <see cref="ConsistencyFlag"/>.</summary>
    public static bool IsSerializable(ParsedFlags flags) => flags.Text("consistency") switch
    {
        "s" => true,
        "l" => false,
        var other => throw V3Exit.Error(V3Exit.BadFeature, $"unknown consistency flag {GoStrings.Quote(other)}"),
    };

    public static PutRequest PutRequestOf(Invocation call) => PutRequestOf(call.Flags, () =>
    {
        call.Console.IsInputConsumed = true;
        return ByteString.FromStream(call.Console.Input);
    });

    public static PutRequest PutRequestOf(ParsedFlags flags, Func<ByteString> readInput)
    {
        var (arguments, keepsValue) = (flags.Arguments, flags.Switch("ignore-value"));
        V3Exit.Require(arguments.Count > 0, PutNeedsValue);
        V3Exit.Require(!keepsValue || arguments.Count == 1, "put command needs only 1 argument when 'ignore-value' is set");
        return new PutRequest
        {
            Key = BytesOf(arguments[0]),
            Value = keepsValue ? ByteString.Empty
                : arguments.Count > 1 ? BytesOf(arguments[1])
                : readInput() is { IsEmpty: false } input ? input
                : throw V3Exit.Usage(PutNeedsValue),
            Lease = GoStrings.ParseInt(flags.Text("lease"), 16, problem => V3Exit.Usage($"bad lease ID ({problem}), expecting ID in Hex")),
            PrevKv = flags.Switch("prev-kv"),
            IgnoreValue = keepsValue,
            IgnoreLease = flags.Switch("ignore-lease"),
        };
    }

    public static DeleteRangeRequest DeleteRequestOf(ParsedFlags flags, TextWriter errors)
    {
        V3Exit.Require(flags.Arguments.Count is 1 or 2, "del command needs one argument as key and an optional argument as range_end");
        V3Exit.Require(!flags.Switch("prefix") || !flags.Switch("from-key"), PrefixAndFromKey);
        var range = RangeOf(flags);
        if (flags.Arguments.Count > 1 && !flags.Switch("range"))
        {
            errors.WriteLine("In etcd v3.6, the operation will be suspended for a few seconds to provide the user time to verify range.");
        }

        return new DeleteRangeRequest { Key = range.Key, RangeEnd = range.End, PrevKv = flags.Switch("prev-kv") };
    }

    /// <summary>Reads a pair of flags such as <c>--min-mod-rev</c> and <c>--max-mod-rev</c>. Zero is no limit.</summary>
    private static (long Min, long Max) RevisionFilterOf(ParsedFlags flags, string inFlag, string inError)
    {
        var (min, max) = (Math.Max(flags.Number($"min-{inFlag}-rev"), 0), Math.Max(flags.Number($"max-{inFlag}-rev"), 0));
        return max > 0 && min > max
            ? throw V3Exit.Error(V3Exit.BadFeature, $"getMin{inError}Rev(={min}) > getMax{inError}Rev(={max})")
            : (min, max);
    }

    private static V3KeyRange RangeOf(ParsedFlags flags)
    {
        var key = BytesOf(flags.Arguments[0]);
        V3Exit.Require(
            flags.Arguments.Count == 1 || !(flags.Switch("prefix") || flags.Switch("from-key")),
            "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        return flags.Switch("prefix") ? V3KeyRange.Prefix(key)
            : flags.Switch("from-key") ? V3KeyRange.From(key)
            : new V3KeyRange(key, BytesOf(flags.Arguments.ElementAtOrDefault(1) ?? ""));
    }

    private static Task<int> GetAsync(Invocation call)
    {
        if (PastFlags.NameObjects(call) && call.Arguments is [])
        {
            call.Flags.Arguments = [""]; // The prefix will be found.
        }

        if (!call.IsEtcdctl && call.Global.Text("write-out") == "yaml")
        {
            V3Exit.Require(
                PastFlags.NameObjects(call) || (call.Arguments is [var key, ..] && key.StartsWith("/registry/", StringComparison.Ordinal)),
                "get has YAML only for Kubernetes' objects. For those under another prefix, give --decode. For other keys, use export");
            PosixFlagParser.Parse(["--write-out=simple", "--decode", "--", .. call.Arguments], call.Flags);
        }

        var request = RangeRequestOf(call.Flags);
        return PastGet.Flags.AreGiven(call)
            ? PastGet.RunAsync(call, request)
            : V3Session.RunAsync(call, waitsForever: false, ReadAsync, response => KeyResults.Of(call, request, response));

        async Task<RangeResponse> ReadAsync(NetcdV3Client client)
        {
            var response = await (call.Flags.Switch("stream")
                ? client.Keys.RangeByStreamAsync(request, CancellationToken.None)
                : client.Keys.RangeAsync(request));
            await (response.Count == 0 ? call.OnNothingFound() : Task.CompletedTask);
            return response;
        }
    }
}
