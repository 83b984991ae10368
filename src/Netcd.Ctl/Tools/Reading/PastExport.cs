using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The <c>export</c> command for a point in time, or for Kubernetes' objects.</summary>
internal static class PastExport
{
    public static IReadOnlyList<CommandFlag> Flags { get; } =
    [
        .. PastFlags.Source, .. PastFlags.Objects, PastFlags.ShowSecrets,
        new(FlagKind.Switch, "manifests", "write Kubernetes objects for kubectl apply, and not keys for import"),
    ];

    public static async Task<int> RunAsync(Invocation call)
    {
        call = PastFlags.ChooseApi(call);
        if (UndoFlags.IsV2(call))
        {
            return await (call.Flags.Switch("manifests")
                ? throw CommandException.Usage("--manifests cannot be combined with --api v2")
                : ArchiveSession.RunAsync(call, session => ExportV2Async(call, session)));
        }

        var directory = call.Argument(index: 0, "key required");
        var prefix = ArgumentBytes.Encode(V3Subtree.PrefixOf(directory));
        using var cluster = PastSource.NamesCopy(call) ? null : V3Clients.Open(call);
        try
        {
            return await PastFlags.ReadAsync(call, cluster, prefix, ArchiveFlags.PointInTimeOf(call), async source =>
            {
                var keys = await PastKeys.OfAsync(call, V3KeyRange.Prefix(prefix), source);
                var pairs = (await source.ReadAsync(keys.Selection)).ToList();
                if (pairs is [] && call.Flags.Switch("manifests") && directory != "")
                {
                    var one = V3KeyRange.Of(ArgumentBytes.Encode(directory));
                    pairs.AddRange(await source.ReadAsync(KeySelection.Of(one)));
                    keys = keys with { Argument = one.Key };
                }

                var top = $"{V3Subtree.NameOf(V3Subtree.PrefixOf(directory))} at {source.Point}";
                if (keys.FindAbsent(pairs.Select(static pair => pair.Key)) is { } absent)
                {
                    throw new CommandException(ExitCode.ServerError, $"There is no {absent} in {top}. {PastKeys.NameAdvice}.");
                }

                RequireNoSecretOnTerminal(call, keys, pairs);
                return pairs is []
                    ? throw new CommandException(
                        ExitCode.ServerError, $"There is no key in {top}.{(source is BackupSource ? " For v2 keys, add --api 2." : "")}")
                    : await (call.Flags.Switch("manifests")
                        ? new ManifestExport(call, keys, source).WriteAsync(pairs, top)
                        : ExportV3Async(call, pairs, keys.Registry?.Prefix ?? V3Subtree.PrefixOf(directory), top, source, cluster));
            });
        }
        catch (NetcdV3Exception problem)
        {
            throw V3Clients.ErrorOf(problem);
        }
    }

    /// <summary>A masked Secret would replace the real one when the export is applied, so a file and a pipe get the values.</summary>
    private static void RequireNoSecretOnTerminal(Invocation call, PastKeys keys, List<KeyValue> pairs)
    {
        var isShown = call.Console.IsOutputTerminal && call.Arguments is not [_, not "-", ..];
        if (isShown && pairs.Exists(one => keys.Hides(call, one)))
        {
            throw CommandException.Usage("the export would show the values of Secrets on this terminal. Give a file, or add --show-secrets");
        }
    }

    private static Task<int> ExportV2Async(Invocation call, ArchiveSession session)
    {
        var top = V2KeyInvocation.KeyOf(call);
        var (point, entries) = PastV2Keys.Read(session, ArchiveFlags.PointInTimeOf(call), top);
        return ExportCommand.WriteV2Async(call, $"{top} at {point}", entries, entry => $"{top.TrimEnd('/')}/{entry.Path}");
    }

    /// <summary>A key gets the TTL for which its lease was granted. One whose lease is unknown must still expire.</summary>
    private static async Task<int> ExportV3Async(
        Invocation call, List<KeyValue> pairs, string prefix, string top, PastSource source, NetcdV3Client? cluster)
    {
        var prefixBytes = ArgumentBytes.Encode(prefix);
        if (pairs.RemoveAll(pair => !pair.Key.Span.StartsWith(prefixBytes)) is > 0 and var outside)
        {
            call.Console.Errors.WriteLine($"Left out: {Pluralizer.Keys(outside)} below {RegistryKeys.OpenShiftPrefix}. "
                + "For those, repeat the command with that prefix.");
        }

        var ttls = new Dictionary<long, long?> { [0] = null };
        foreach (var leased in pairs.Where(static pair => pair.Lease != 0).GroupBy(static pair => pair.Lease))
        {
            var request = new LeaseTimeToLiveRequest { ID = leased.Key };
            var ttl = source.TtlOf(leased.Key) ?? (cluster is null ? 0 : (await cluster.Leases.TimeToLiveAsync(request)).GrantedTTL);
            ttls[leased.Key] = Math.Max(1, ttl);
            if (ttl <= 0)
            {
                call.Console.Errors.WriteLine(
                    $"Note: the lease {leased.Key:x} of {Pluralizer.Keys(leased.Count())} has ended, so the ttl is 1.");
            }
        }

        var start = prefixBytes.Length;
        await ExportCommand.WriteAsync(call, top, pairs.ConvertAll(pair =>
            new SubtreeEntry(ArgumentBytes.Decode(pair.Key.Span[start..]), ArgumentBytes.Decode(pair.Value.Span), ttls[pair.Lease])));
        return ExitCode.Success;
    }
}
