using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Raft;

namespace Netcd.Ctl.Recovery;

/// <summary><c>restore</c>: the directories of all members of a new cluster, which goes on with the keys of an old one.</summary>
/// <remarks>
/// Members and cluster get IDs that none had before, so that no member of the old cluster, or of another restore, talks to them.
/// </remarks>
internal static class Restoring
{
    public static Task<int> RunAsync(Invocation call)
    {
        var saved = Source.Optional(call, "snapshot");
        var source = saved is null ? Source.Of(call) : null;
        var dialect = Source.DialectOf(call);
        var founders = Founder.Parse(call.Flags.Text("initial-cluster"));
        var output = Source.Optional(call, "output-dir")
            ?? throw new CommandException(ExitCode.BadArguments, "Error:  --output-dir is missing: where to make a directory for each member");
        var places = founders.Select(founder => new DataDirectoryOptions
        {
            Path = Path.Combine(output, founder.Name),
            PathFlag = "--output-dir",
            Dialect = dialect,
        }).ToArray();
        foreach (var place in places)
        {
            RequireEmpty(place);
        }

        var isBegun = false;
        try
        {
            var (content, found) = source is null ? ReadSaved(call, saved!) : Read(call, source); // One of them is given.
            using var revisions = found;
            var v3Start = revisions is null ? null : V3Entries.FindStart(content, revisions);
            if (v3Start is not null && dialect == Dialect.Etcd23)
            {
                throw Refuse("etcd 2.3 has no v3 keys: add --without-v3 to do without them, or leave out --dialect 2.3");
            }

            var cluster = new ClusterId(DataCopy.NewId());
            var copy = new DataCopy(content, founders, dialect, v3Start) { V3Buckets = revisions?.Buckets ?? [] };
            isBegun = true;
            foreach (var (founder, place) in founders.Zip(places))
            {
                copy.WriteTo(place, new WalMetadata(founder.Id, cluster), call.Console);
                ResultPrinter.Tell(call, $"{place.Path}: member {founder.Id} of cluster {cluster}", json =>
                {
                    json.WriteString("directory", place.Path);
                    json.WriteString("name", founder.Name);
                    json.WriteString("member", $"{founder.Id}");
                    json.WriteString("cluster", $"{cluster}");
                    json.WriteTexts("peerURLs", founder.PeerUrls);
                });
            }

            if (!call.WantsJson)
            {
                Explain(call, founders, places);
                if (saved is not null)
                {
                    call.Console.Output.WriteLine($"{saved} has no keys of the v2 API; only \"netcdctl backup\" keeps those.");
                }
            }

            return Task.FromResult(ExitCode.Done);
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw new CommandException(
                ExitCode.BadArguments,
                $"Error:  {problem.Message}\n{(isBegun ? "The new directories are not complete; remove them before the next try." : "Nothing was changed.")}");
        }
    }

    private static void RequireEmpty(DataDirectoryOptions place)
    {
        if (!Directory.Exists(place.Path) || Source.Files.List(place.Path).Count == 0)
        {
            return;
        }

        var owner = new ClosedDirectory(Source.Files, place).ReadIdentity() is { } identity
            ? $"holds member {identity.Member} of cluster {identity.Cluster}"
            : "is not empty";
        throw new CommandException(
            ExitCode.BadArguments,
            $"Error:  {place.Path} {owner}, and a restored member must not be mixed with it. Nothing was changed. Move it away, or choose another --output-dir.");
    }

    private static (Disk.Recovery Content, StoredRevisions? Revisions) ReadSaved(Invocation call, string saved)
    {
        if (Source.Optional(call, "data-dir") is not null || call.Flags.Switch("without-v3"))
        {
            throw Refuse("--snapshot has v3 keys alone, and goes neither with --data-dir nor with --without-v3");
        }

        var revisions = SavedSnapshot.Open(Source.Files, saved);
        return (SavedSnapshot.LogAfter(revisions), revisions);
    }

    /// <summary>Nobody should find out later that v3 keys were left behind.</summary>
    private static (Disk.Recovery Content, StoredRevisions? Revisions) Read(Invocation call, DataDirectoryOptions source)
    {
        var reader = Source.ReaderOf(call, source);
        if (call.Flags.Switch("without-v3"))
        {
            return (reader.Read().Content, null);
        }

        var (stored, revisions) = reader.ReadWithRevisions();
        return revisions is not null || !(reader.HasV3Keys() || V3Entries.CreateData(stored.Content, after: 0))
            ? (stored.Content, revisions)
            : throw Refuse(
                $"{source.Path} also has keys of the v3 API, which an etcd wrote and netcd takes over from version "
                + $"{StoredRevisions.TakesOverFrom} on. Add --without-v3 to do without them. To keep them, start an etcd 3 with a copy of the directory and --force-new-cluster, and let the other "
                + "members join it");
    }

    private static CommandException Refuse(string reason) =>
        new(ExitCode.BadArguments, $"Error:  {reason}. Nothing was changed.");

    private static void Explain(Invocation call, IReadOnlyList<Founder> founders, DataDirectoryOptions[] places)
    {
        call.Console.Output.WriteLine("Bring each directory to the machine of its member, and start all of them, with the usual flags and:");
        foreach (var (founder, place) in founders.Zip(places))
        {
            call.Console.Output.WriteLine(
                $"  --name {founder.Name} --data-dir {place.Path} --listen-peer-urls {string.Join(',', founder.PeerUrls)}");
        }
    }
}
