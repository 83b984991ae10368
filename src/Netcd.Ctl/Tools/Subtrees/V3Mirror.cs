using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Batches;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>A v3 prefix and its copy.</summary>
internal sealed class V3Mirror : IMirror
{
    private readonly Invocation _call;
    private readonly NetcdV3Client _sourceClient;
    private readonly NetcdV3Client _targetClient;
    private readonly V3Subtree _source;
    private readonly V3Subtree _target;
    private readonly LeaseRenewer _renewer;
    private long _skippedKeys;

    public V3Mirror(Invocation call)
    {
        _call = call;
        var (key, options) = (call.Argument(index: 0, "key required"), V2Session.OptionsOf(call));
        (_targetClient, _sourceClient) = (V3Clients.Open(CopyCommand.TargetOf(call, options)), V3Clients.Open(options));
        _source = new V3Subtree(_sourceClient, key, call.Console.Progress);
        _renewer = new LeaseRenewer(_targetClient, call.Clock);
        _target = new V3Subtree(_targetClient, call.Flags.IsGiven("to-key") ? call.Flags.Text("to-key") : key, call.Console.Progress)
        {
            // A watch shows the expiry of a lease, but not its renewals.
            Renewer = call.Flags.Switch("once") || call.Flags.Switch("dry-run") ? null : _renewer,
        };
    }

    public string TargetTop => _target.Prefix;

    public Task Expired => _renewer.Lost;

    public async Task<MirrorDiff> StartAsync()
    {
        _skippedKeys = await SkippedV3Keys.NoteAsync(_call, _sourceClient, _source.Prefix);
        var diff = await DiffAsync();
        if (diff.Paths.Count == 0)
        {
            throw new CommandException(
                ExitCode.ServerError, $"There is no key in {_source.Name}. Nothing was changed at the other cluster.");
        }

        var overlaps = _source.Prefix.StartsWith(_target.Prefix, StringComparison.Ordinal)
            || _target.Prefix.StartsWith(_source.Prefix, StringComparison.Ordinal);
        var between = _target.Header;
        if (overlaps && _source.Header.ClusterId == between.ClusterId && _source.Header.Revision <= between.Revision)
        {
            // Clusters that were started with the same settings have the same ID, but are unlikely to have the same revision.
            diff = await DiffAsync();
            if (between.Revision <= _source.Header.Revision)
            {
                throw new CommandException(
                    ExitCode.BadArguments, "--to leads to the same cluster, where the prefixes overlap. Name another with --to-key.");
            }
        }

        await _target.CheckSizeAsync(_call.Flags.Switch("dry-run") ? [] : diff.Changes);
        return diff;
    }

    public async Task<MirrorDiff> DiffAsync()
    {
        var wanted = await _source.ReadAsync();
        var changes = V3Subtree.Diff(await _target.ReadAsync(), wanted, prune: true);
        return new MirrorDiff(changes, [.. wanted.Select(static entry => entry.Path)], []);
    }

    public Task ApplyAsync(IReadOnlyList<SubtreeChange> changes) => _target.ApplyAsync(changes);

    public IAsyncEnumerable<IReadOnlyList<SubtreeChange>> WatchAsync(CancellationToken cancellationToken) =>
        _source.WatchAsync(cancellationToken);

    public string DescribeEqual(int keys) => $"Both sides have the same {Pluralizer.Of(keys, "v3 key", "v3 keys")}"
        + (_skippedKeys == 0 ? "." : $" in {_source.Name}. Not copied: {Pluralizer.Keys(_skippedKeys)} outside it.");

    public async ValueTask DisposeAsync()
    {
        await _renewer.DisposeAsync();
        _sourceClient.Dispose();
        _targetClient.Dispose();
    }
}
