using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Printing;

/// <summary>Describes the responses about keys in each output format.</summary>
internal static class KeyResults
{
    public static V3Report Of(RangeResponse response) => Of(response, valuesOnly: false);

    /// <summary>For <c>get</c>, whose flags must fit the format.</summary>
    public static V3Report Of(Invocation call, RangeRequest request, RangeResponse response)
    {
        var (format, valuesOnly) = (call.Global.Text("write-out"), call.Flags.Switch("print-value-only"));
        V3Exit.Require(!request.CountOnly || format == "fields", "--count-only is only for `--write-out=fields`");
        V3Exit.Require(!valuesOnly || format == "simple", "print-value-only is only for `--write-out=simple`");
        return Of(response, valuesOnly);
    }

    public static V3Report Of(RangeResponse response, bool valuesOnly) => new(output => PrintSimple(output, response.Kvs, valuesOnly))
    {
        Fields = output =>
        {
            output.Header(response.Header);
            PrintFields(output, "", response.Kvs);
            output.Field("More", response.More);
            output.Field("Count", response.Count);
        },
        Json = () => V3Report.JsonWith(response.Header).List("kvs", response.Kvs.Select(JsonOf))
            .Flag("more", response.More).Number("count", response.Count),
        Protobuf = response,
    };

    public static V3Report Of(PutResponse response) => new(output =>
    {
        output.Line("OK");
        PrintSimple(output, [response.PrevKv], valuesOnly: false);
    })
    {
        Fields = output =>
        {
            output.Header(response.Header);
            PrintFields(output, "Prev", [response.PrevKv]);
        },
        Json = () => V3Report.JsonWith(response.Header).Object("prev_kv", response.PrevKv is { } previous ? JsonOf(previous) : null),
        Protobuf = response,
    };

    public static V3Report Of(DeleteRangeResponse response) => new(output =>
    {
        output.Line($"{response.Deleted}");
        PrintSimple(output, response.PrevKvs, valuesOnly: false);
    })
    {
        Fields = output =>
        {
            output.Header(response.Header);
            output.Field("Deleted", response.Deleted);
            PrintFields(output, "Prev", response.PrevKvs);
        },
        Json = () => V3Report.JsonWith(response.Header).Number("deleted", response.Deleted)
            .List("prev_kvs", response.PrevKvs.Select(JsonOf)),
        Protobuf = response,
    };

    public static V3Report Of(TxnResponse response)
    {
        var parts = response.Responses.Select(op =>
            op.ResponseRange is { } range ? (Name: "response_range", Result: Of(range))
            : op.ResponsePut is { } put ? (Name: "response_put", Result: Of(put))
            : (Name: "response_delete_range", Result: Of(op.ResponseDeleteRange))).ToList();
        return new V3Report(output =>
        {
            output.Line(response.Succeeded ? "SUCCESS" : "FAILURE");
            foreach (var part in parts)
            {
                output.Line("");
                part.Result.Simple(output);
            }
        })
        {
            Fields = output =>
            {
                output.Header(response.Header);
                output.Field("Succeeded", response.Succeeded);
                parts.ForEach(part => part.Result.Fields?.Invoke(output));
            },
            Json = () => V3Report.JsonWith(response.Header).Flag("succeeded", response.Succeeded).List(
                "responses",
                parts.Select(part => new GoJsonObject().Object(
                    "Response", new GoJsonObject().Always(part.Name, part.Result.Json?.Invoke())))),
            Protobuf = response,
        };
    }

    /// <summary>Describes a watch response. One without a header stands for a watch that was refused or broke.</summary>
    public static V3Report Of(WatchResponse response) => new(output =>
    {
        foreach (var change in response.Events)
        {
            output.Line(TypeOf(change));
            PrintSimple(output, [change.PrevKv, change.Kv], valuesOnly: false);
        }
    })
    {
        Fields = output =>
        {
            output.Header(response.Header);
            foreach (var change in response.Events)
            {
                output.Field("Type", TypeOf(change));
                PrintFields(output, "Prev", [change.PrevKv]);
                PrintFields(output, "", [change.Kv]);
            }
        },
        Json = () => new GoJsonObject().Object("Header", V3Report.JsonOf(response.Header ?? new()))
            .Always("Events", response.Header is null ? null : response.Events.Select(JsonOf))
            .Always("CompactRevision", response.CompactRevision).Always("Canceled", response.Canceled).Always("Created", false),
        Protobuf = new WatchResponse
        {
            Header = response.Header ?? new(),
            Events = { response.Events },
            CompactRevision = response.CompactRevision,
            Canceled = response.Canceled,
        },
    };

    public static string TypeOf(Event change) => change.Type == Event.Types.EventType.Put ? "PUT" : "DELETE";

    public static void PrintSimple(V3Output output, IEnumerable<KeyValue?> keys, bool valuesOnly)
    {
        foreach (var key in keys.OfType<KeyValue>())
        {
            if (!valuesOnly)
            {
                output.Data(key.Key);
            }

            output.Data(key.Value);
        }
    }

    private static void PrintFields(V3Output output, string prefix, IEnumerable<KeyValue?> keys)
    {
        foreach (var key in keys.OfType<KeyValue>())
        {
            output.Field($"{prefix}Key", key.Key);
            output.Field($"{prefix}CreateRevision", key.CreateRevision);
            output.Field($"{prefix}ModRevision", key.ModRevision);
            output.Field($"{prefix}Version", key.Version);
            output.Field($"{prefix}Value", key.Value);
            output.LeaseField($"{prefix}Lease", key.Lease);
        }
    }

    private static GoJsonObject JsonOf(KeyValue key) => new GoJsonObject()
        .Bytes("key", key.Key).Number("create_revision", key.CreateRevision).Number("mod_revision", key.ModRevision)
        .Number("version", key.Version).Bytes("value", key.Value).Number("lease", key.Lease);

    private static GoJsonObject JsonOf(Event change) => new GoJsonObject()
        .Number("type", (int)change.Type).Object("kv", JsonOf(change.Kv)).Object("prev_kv", change.PrevKv is { } old ? JsonOf(old) : null);
}
