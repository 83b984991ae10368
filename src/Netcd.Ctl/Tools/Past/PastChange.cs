using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A put or a deletion that a source has.</summary>
/// <param name="Before">The point in time just before it.</param>
/// <param name="Pair">The key afterwards. After a deletion, it has only its name and the revision.</param>
/// <param name="Previous">The key before; null if it did not exist.</param>
internal sealed record PastChange(PastPoint Before, KeyValue Pair, KeyValue? Previous)
{
    /// <summary>The point in time that it has led to.</summary>
    public PastPoint After { get => field ?? PastPoint.Of(Pair.ModRevision); init; }

    /// <summary>Of a v2 key, the pairs have only the name and the value.</summary>
    public EtcdApi Api { get; init; } = EtcdApi.V3;

    /// <summary>The v3 user who has made it; empty if unknown.</summary>
    public string User { get; init; } = "";

    public bool IsDeletion => Pair.Version == 0;
}
