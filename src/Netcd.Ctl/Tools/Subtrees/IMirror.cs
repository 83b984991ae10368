namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The source and target of <c>copy</c>, in one API. A failed request throws <see cref="Output.CommandException"/>.</summary>
internal interface IMirror : IAsyncDisposable
{
    /// <summary>The directory or prefix of the copy.</summary>
    string TargetTop { get; }

    /// <summary>Completes when the target may have lost keys to an expiry after the last <see cref="DiffAsync"/>.</summary>
    Task Expired { get; }

    /// <summary>Checks that a misspelled source does not empty the target, and that the copy does not feed itself.</summary>
    /// <returns>The first difference.</returns>
    Task<MirrorDiff> StartAsync();

    /// <summary>Reads both sides.</summary>
    Task<MirrorDiff> DiffAsync();

    Task ApplyAsync(IReadOnlyList<SubtreeChange> changes);

    /// <summary>Yields the changes of the source after the last read. Ends when only a new read can find them.</summary>
    IAsyncEnumerable<IReadOnlyList<SubtreeChange>> WatchAsync(CancellationToken cancellationToken);

    /// <summary>Returns the sentence for a copy that equals its source.</summary>
    string DescribeEqual(int keys);
}

/// <param name="Changes">The changes that make the target equal to the source.</param>
/// <param name="Paths">The keys in the source that can be copied, relative to its top.</param>
/// <param name="Unreadable">The keys that can be neither copied nor compared.</param>
internal sealed record MirrorDiff(IReadOnlyList<SubtreeChange> Changes, IReadOnlyList<string> Paths, IReadOnlyList<string> Unreadable);
