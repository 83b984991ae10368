using Netcd.Client.V3.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The <c>archive changes</c> command.</summary>
internal static class ChangesCommand
{
    public static Command Command { get; } =
        new("changes", "list the changes of the keys with a prefix; a continuous backup adds their times and users")
        {
            Arguments = "<prefix>",
            IsEtcdctlCommand = false,
            Flags =
            [
                .. ArchiveFlags.Source, .. PastFlags.OfSnapshot, ApiChoice.Flag,
                new(FlagKind.Text, "namespace", "list the objects of this Kubernetes namespace, by kind and name"),
                PastFlags.Only,
                new(FlagKind.Switch, "diff", "show each change as a diff"),
                PastFlags.ShowSecrets,
                new(FlagKind.Text, "since", "the start: a time such as 2026-03-01T12:00:00Z, or 10m for ten minutes ago"),
                new(FlagKind.Text, "until", "the end, in the same form"),
            ],
            Activity = "searching for changes",
            Run = RunAsync,
        };

    private static async Task<int> RunAsync(Invocation call)
    {
        var request = PastRequest.Parse(call);
        var prefix = ArgumentBytes.Encode(NamespaceFlags.NamespaceOf(call) is not null && call.Arguments is []
            ? "/registry/"
            : call.Argument(index: 0, "a key or a prefix is required"));
        using var cluster = request.NamesCopy ? null : V3Clients.Open(call);
        return await request.UseSourceAsync(cluster, prefix, async source =>
        {
            await source.OpenAsync(call.Console.Note);
            var keys = await PastKeys.OfAsync(call, V3KeyRange.Prefix(prefix), async registry =>
            {
                await source.MoveToAsync(new PointInTime(), cluster: null);
                return await PastKeys.ReadDefinitionsAsync(registry, source);
            });
            var needsValues = keys.Registry is not null || call.Flags.Switch("diff");
            var isEmpty = true;
            var lacks = await source.ListChangesAsync(request, needsValues ? keys.Selection : keys.Selection.WithoutValues(), change =>
            {
                isEmpty = false;
                Print(call, change, keys.Registry is { } registry ? ObjectChange.Of(registry, change) : null);
            });
            foreach (var line in isEmpty ? [$"No such {(request.Api is { } api ? $"v{(int)api} " : "")}key has changed."] : lacks)
            {
                call.Console.Note(line);
            }

            return ExitCode.Success;
        });
    }

    private static void Print(Invocation call, PastChange change, ObjectChange? ofObject)
    {
        var (key, point, user) = (ArgumentBytes.Decode(change.Pair.Key.Span), change.After, change.User);
        var type = change.IsDeletion ? "DELETE" : "PUT";
        var diff = !call.Flags.Switch("diff") ? null : new ValueDiff(
            call, change.Pair.Key.ToStringUtf8(), change.Previous?.Value.Memory, (change.IsDeletion ? null : change.Pair)?.Value.Memory);
        var position = point.Archived is not { } archived ? $"revision {point.Revision}"
            : $"{archived.TimeText}  {(change.Api == EtcdApi.V2 ? $"v2 index {archived.V2Index}" : $"revision {archived.Revision}")}";
        var line = $"{position}  {ofObject?.Type ?? type} {SingleLine.Escape(ofObject?.Key.KindAndName ?? key)}"
            + (user.Length > 0 ? $"  by {SingleLine.Escape(user)}" : "");
        ResultPrinter.Print(call, line, json =>
        {
            if (point.Archived is { } timed)
            {
                ArchiveCommands.WritePoint(json, timed);
            }
            else
            {
                json.WriteNumber("revision", point.Revision);
            }

            json.WriteNumber("api", (int)change.Api);
            json.WriteString("type", type);
            json.WriteString("key", RawText.Printable(key));
            json.WriteString("user", RawText.Printable(user));
            if (ofObject is not null)
            {
                json.WriteString("change", ofObject.Type);
                json.WriteString("kind", RawText.Printable(ofObject.Key.Kind));
                json.WriteString("name", RawText.Printable(ofObject.Key.Name));
            }

            diff?.Write(json);
        });
        UnifiedDiff.Print(call.Console, call.WantsJson ? [] : diff?.ToLines() ?? [], indent: "  ");
    }
}
