using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>The <c>export</c> command for a point in time, or for Kubernetes' objects.</summary>
internal static class PastExport
{
    public static IReadOnlyList<CommandFlag> Flags { get; } =
    [
        .. PastFlags.Source, .. PastFlags.Objects, .. PastFlags.Secrets,
        new(FlagKind.Switch, "manifests", "write Kubernetes objects for kubectl apply, and not keys for import"),
    ];

    public static async Task<int> RunAsync(Invocation call)
    {
        var request = PastRequest.ParseOrPresent(call);
        var directory = call.Argument(index: 0, "key required");
        var prefix = ArgumentBytes.Encode(V3Subtree.PrefixOf(directory));
        var range = call.Flags.Switch("exact") ? V3KeyRange.Of(ArgumentBytes.Encode(directory)) : V3KeyRange.Prefix(prefix);
        var top = V2KeyInvocation.KeyOf(call);
        var asked = new KeyRequest(call, range);
        using var cluster = request.NamesCopy ? null : V3Clients.Open(call);
        return await request.ReadAsync(cluster, asked.Readable, async source => await (request.FindApi(source, range) == EtcdApi.V2
            ? ExportCommand.WriteV2Async(
                call, top, $"{top} at {source.Point}", PastV2Keys.List(source, top, request.Point.Time, withHidden: false))
            : ExportV3Async(call, directory, await asked.ResolveAsync(source), source, cluster)));
    }

    private static async Task<int> ExportV3Async(
        Invocation call, string directory, PastKeys keys, PastSource source, NetcdV3Client? cluster)
    {
        var isExact = call.Flags.Switch("exact");
        var path = keys.Registry?.Prefix ?? (isExact ? "" : V3Subtree.PrefixOf(directory));
        var name = isExact ? $"v3 with the name {SingleLine.Escape(directory)}" : V3Subtree.NameOf(path);
        var (top, isManifests) = ($"{name} at {source.Point}", call.Flags.Switch("manifests"));
        var isShown = call.Console.IsOutputTerminal && ExportFile.PathOf(call) == "-";
        var prefix = ArgumentBytes.Encode(path);
        if (keys.Selection.Names is null && !isManifests && !isShown) // Nothing has to be checked before the first key is written.
        {
            return await WriteKeysAsync(source.StreamAsync(keys.Selection).Where(keys.MatchesLabels));
        }

        var pairs = await keys.ReadAsync(source, needsValues: true);
        if (pairs is [] && isManifests && keys.Objects is null && directory != "")
        {
            var one = V3KeyRange.Of(ArgumentBytes.Encode(directory));
            pairs.AddRange(await source.ReadAsync(KeySelection.Of(one)));
            keys = keys with { Argument = one.Key };
        }

        RequireFound(pairs);
        pairs = isManifests ? pairs.ConvertAll(pair => keys.Decryptor.Open(pair)) : pairs; // Keys for import keep their stored bytes.

        // A masked Secret would replace the real one when the export is applied, so a file and a pipe get the values.
        if (isShown && pairs.Exists(one => keys.Hides(call, one)))
        {
            throw CommandException.Usage(
                "the export would show the values of Secrets on this terminal. Give a file, or add --show-secrets");
        }

        return await (isManifests
            ? new ManifestExport(call, keys, source).WriteAsync(pairs, top)
            : WriteKeysAsync(pairs.ToAsyncEnumerable()));

        void RequireFound(List<KeyValue> found)
        {
            if (keys.FindAbsent(found.Select(static pair => pair.Key)) is { } absent)
            {
                throw new CommandException(ExitCode.ServerError, $"There is no {absent} in {top}. {keys.NameAdvice}.");
            }
        }

        async Task<int> WriteKeysAsync(IAsyncEnumerable<KeyValue> stored)
        {
            await ExportFile.WriteKeysAsync(call, EtcdApi.V3, top, EntriesOfAsync(SkipOutsideAsync(stored)));
            return ExitCode.Success;
        }

        async IAsyncEnumerable<KeyValue> SkipOutsideAsync(IAsyncEnumerable<KeyValue> stored)
        {
            var (isEmpty, outside) = (true, 0);
            await foreach (var pair in stored)
            {
                isEmpty = false;
                if (pair.Key.Span.StartsWith(prefix))
                {
                    yield return pair;
                }
                else
                {
                    outside++;
                }
            }

            if (isEmpty && keys.Registry is not null)
            {
                RequireFound([]);
            }

            if (isEmpty && source is BackupSource { Coverage.HasV2: true })
            {
                throw new CommandException(ExitCode.ServerError, $"There is no key in {top}. For v2 keys, add --api 2.");
            }

            if (outside > 0)
            {
                call.Console.Errors.WriteLine($"Left out: {Pluralizer.Keys(outside)} below {RegistryKeys.OpenShiftPrefix}. "
                    + "For those, repeat the command with that prefix.");
            }
        }

        // A key gets the TTL for which its lease was granted. One whose lease is unknown must still expire.
        async IAsyncEnumerable<SubtreeEntry> EntriesOfAsync(IAsyncEnumerable<KeyValue> stored)
        {
            var ttls = new Dictionary<long, long?> { [0] = null };
            await foreach (var pair in stored)
            {
                if (!ttls.TryGetValue(pair.Lease, out var ttl))
                {
                    var lease = new LeaseTimeToLiveRequest { ID = pair.Lease };
                    var granted = source.TtlOf(lease.ID)
                        ?? (cluster is null ? 0 : (await cluster.Leases.TimeToLiveAsync(lease)).GrantedTTL);
                    ttl = ttls[pair.Lease] = Math.Max(1, granted);
                    if (granted <= 0)
                    {
                        call.Console.Errors.WriteLine($"Note: the lease {pair.Lease:x} has ended, so the ttl of its keys is 1.");
                    }
                }

                yield return new(ArgumentBytes.Decode(pair.Key.Span[prefix.Length..]), ArgumentBytes.Decode(pair.Value.Span), ttl);
            }
        }
    }
}
