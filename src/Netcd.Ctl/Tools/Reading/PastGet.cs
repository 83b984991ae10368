using Google.Protobuf;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Past;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;
using Netcd.Server.Backup.Archive;
using static Netcd.Client.V3.Messages.RangeRequest.Types;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The command <c>get</c> with a flag that etcdctl lacks: it reads any source, and shows Kubernetes' objects as YAML.</summary>
internal static class PastGet
{
    public static IReadOnlyList<CommandFlag> Flags { get; } =
    [
        .. PastFlags.Source.Concat(PastFlags.Objects).Concat(PastFlags.Secrets)
            .Append(new(
                FlagKind.Switch, "decode",
                "show Kubernetes objects as YAML, and other values as they are; the default with each flag that etcdctl lacks. For the "
                    + "stored bytes, give --decode=false. A Secret that you do not name is masked in every format"))
            .Append(new(FlagKind.Switch, "show-managed-fields", "include the managedFields of Kubernetes objects"))
            .Select(static flag => flag with { IsOfNetcd = true, AlsoCalled = null }),
    ];

    public static async Task<int> RunAsync(Invocation call, RangeRequest request)
    {
        var past = PastRequest.ParseOrPresent(call);
        var range = new V3KeyRange(request.Key, request.RangeEnd);
        var asked = new KeyRequest(call, range);
        V3Exit.Require(request.Revision == 0 || !past.Point.IsChosen, "`--rev` cannot be combined with another point in time");
        past = request.Revision > 0 ? past with { Point = new PointInTime { Revision = request.Revision } } : past;
        using var session = past.NamesCopy ? null : new V3Session(call, waitsForever: false);
        if (session is null)
        {
            V3Variables.Apply(call);
        }

        var output = new V3Output(call);
        V3Exit.Require(
            !call.Flags.Switch("decode") || output.Format == "simple",
            "--decode prints YAML, and the other output formats have the stored bytes. Leave out --decode or --write-out");
        using var step = call.Console.Progress.Begin("reading");
        return await past.ReadAsync(session is null ? null : await session.ConnectAsync(), asked.Readable, async source =>
        {
            // A line that only v3 can run means its keys, unless there are none.
            var fitsV2 = range.End.IsEmpty && output.Format == "simple" && !call.Flags.Definitions
                .ExceptBy(PastFlags.OfBackup.Select(static flag => flag.Name), static flag => flag.Name).AreGiven(call);
            if (fitsV2 && past.FindApi(source, range) == EtcdApi.V2)
            {
                return PrintV2(call, source, wantsJson: false);
            }

            return past.Api is null && source.ListApis(range) is [EtcdApi.V2]
                ? throw CommandException.Usage(
                    $"{source.Name} has only v2 keys there at {source.Point}, and these flags are for v3. Give one key and --api 2, or "
                        + "use \"netcdctl export\"")
                : await PrintV3Async(call, request, output, source, await asked.ResolveAsync(source));
        });
    }

    /// <summary>The v2 command <c>get</c>, with the flags of a backup.</summary>
    public static Task<int> RunV2Async(Invocation call) => PastRequest.Parse(call with { Api = EtcdApi.V2 })
        .ReadAsync(cluster: null, prefix: [], source => Task.FromResult(PrintV2(call, source, call.WantsJson)));

    private static int PrintV2(Invocation call, PastSource source, bool wantsJson)
    {
        var key = V2KeyInvocation.KeyOf(call);
        var node = source.ReadV2(ArgumentBytes.Encode(key))
            ?? throw new CommandException(ExitCode.ServerError, $"There is no key {SingleLine.Escape(key)} at {source.Point}.");
        var value = node.IsDirectory
            ? throw new CommandException(ExitCode.BadArguments, $"{SingleLine.Escape(key)}: is a directory")
            : RawText.Printable(ArgumentBytes.Decode(node.Value));
        if (wantsJson)
        {
            JsonLine.Print(call.Console.Output, json =>
            {
                json.WriteString("key", RawText.Printable(key));
                json.WriteString("value", value);
            });
        }
        else
        {
            call.Console.Output.WriteLine(
                call.Console.IsOutputTerminal ? string.Join('\n', value.Split('\n').Select(SingleLine.Escape)) : value);
        }

        return ExitCode.Success;
    }

    private static async Task<int> PrintV3Async(Invocation call, RangeRequest request, V3Output output, PastSource source, PastKeys keys)
    {
        var needsValues = request is { KeysOnly: false, CountOnly: false } || request.SortTarget == SortTarget.Value;
        var pairs = await keys.ReadAsync(source, needsValues);
        var response = Respond(request, pairs, source.Point);
        var decodes = !output.IsHex && output.Format == "simple" && (!call.Flags.IsGiven("decode") || call.Flags.Switch("decode"));
        for (var position = 0; decodes && position < response.Kvs.Count; position++) // The other formats have the stored bytes.
        {
            response.Kvs[position] = keys.Decryptor.Open(response.Kvs[position]);
        }

        var hidden = response.Kvs.Where(pair => keys.Hides(call, pair)).Select(static pair => pair.Key).ToHashSet();
        var report = KeyResults.Of(call, request, Mask(response, hidden));
        output.Print(decodes ? report with { Simple = _ => PrintDecoded(call, output, keys, response, hidden) } : report);
        if (hidden.Count > 0)
        {
            call.Console.Errors.WriteLine($"Note: the values of {Pluralizer.Of(hidden.Count, "Secret", "Secrets")} are masked. "
                + "To see them, give the key of one, or add --show-secrets.");
        }

        if (keys.FindAbsent(pairs.Select(static pair => pair.Key)) is { } absent)
        {
            call.Console.Errors.WriteLine($"There is no {absent} in {source.Name} at {source.Point}.");
        }

        return ExitCode.Success;
    }

    /// <summary>Filters, sorts and limits as a member does.</summary>
    private static RangeResponse Respond(RangeRequest request, List<KeyValue> pairs, PastPoint point)
    {
        var found = pairs.FindAll(pair => IsWithin(pair.ModRevision, request.MinModRevision, request.MaxModRevision)
            && IsWithin(pair.CreateRevision, request.MinCreateRevision, request.MaxCreateRevision));
        var sorted = request.SortTarget switch
        {
            SortTarget.Create => Sort(static pair => pair.CreateRevision, comparer: null),
            SortTarget.Mod => Sort(static pair => pair.ModRevision, comparer: null),
            SortTarget.Version => Sort(static pair => pair.Version, comparer: null),
            SortTarget.Value => Sort(static pair => pair.Value, KeySelection.KeyOrder),
            _ => Sort(static pair => pair.Key, KeySelection.KeyOrder),
        };
        var count = request.CountOnly ? 0 : request.Limit > 0 ? (int)Math.Min(request.Limit, found.Count) : found.Count;
        return new RangeResponse
        {
            Header = new() { Revision = point.Revision },
            Kvs = { sorted.Take(count).Select(pair => request.KeysOnly ? new KeyValue(pair) { Value = ByteString.Empty } : pair) },
            More = !request.CountOnly && count < found.Count,
            Count = pairs.Count,
        };

        static bool IsWithin(long revision, long min, long max) => revision >= min && (max == 0 || revision <= max);

        IEnumerable<KeyValue> Sort<T>(Func<KeyValue, T> by, IComparer<T>? comparer) =>
            request.SortOrder == SortOrder.Descend ? found.OrderByDescending(by, comparer) : found.OrderBy(by, comparer);
    }

    /// <summary>The formats of etcdctl have the stored bytes, so there the mask replaces the whole value.</summary>
    private static RangeResponse Mask(RangeResponse response, HashSet<ByteString> hidden)
    {
        var masked = hidden.Count == 0 ? response : response.Clone();
        foreach (var pair in masked.Kvs.Where(pair => hidden.Contains(pair.Key)))
        {
            pair.Value = ByteString.CopyFromUtf8(SecretMask.Text);
        }

        return masked;
    }

    /// <summary>The objects form a YAML stream, in which a comment names each. Any other key appears as in etcdctl.</summary>
    private static void PrintDecoded(Invocation call, V3Output output, PastKeys keys, RangeResponse response, HashSet<ByteString> hidden)
    {
        var (valuesOnly, followsObject) = (call.Flags.Switch("print-value-only"), false);
        foreach (var (position, pair) in response.Kvs.Index())
        {
            var value = new EncodedValue(pair.Value.Memory);
            var decoded = value.Decode(out var problem);
            var isHidden = hidden.Contains(pair.Key);
            var isObject = isHidden
                || ((decoded is not null || problem is not null) && IsOfApiServer(call, keys, pair.Key, value, decoded));
            output.Lines(position > 0 && (isObject || followsObject) ? ["---"] : []);
            followsObject = isObject;
            if (!isObject)
            {
                KeyResults.PrintSimple(output, [pair], valuesOnly);
                continue;
            }

            if (isHidden && decoded is not null)
            {
                SecretMask.Apply(pair.Key.ToStringUtf8(), decoded);
            }

            var name = $"# {PastKeys.NameOf(pair.Key, keys.Identify(pair.Key, decoded))}";
            output.Lines(decoded is null ? [$"{name} is {SingleLine.Escape(problem ?? "damaged")}"] : valuesOnly ? [] : [name]);
            output.Lines(decoded?.ToYaml(pair.ModRevision, call.Flags.Switch("show-managed-fields")).Split('\n')[..^1] ?? []);
            output.Lines(decoded?.DescribeRelease() ?? []);
        }
    }

    /// <summary>Other programs store JSON and compressed values too, and want them back as they are.</summary>
    private static bool IsOfApiServer(Invocation call, PastKeys keys, ByteString key, EncodedValue value, KubernetesObject? decoded) =>
        value.HasMark || call.Flags.Switch("decode") || keys.Registry is not null || key.Span.StartsWith("/registry/"u8)
        || (decoded is not null && keys.Identify(key, decoded) is { HasGroup: true });
}
