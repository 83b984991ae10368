using Netcd.Client.V3.Messages;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A put or a deletion that a source has.</summary>
/// <param name="Before">The point in time just before it.</param>
/// <param name="Pair">The key afterwards. After a deletion, it has only its name and the revision.</param>
/// <param name="Previous">The key before; null if it did not exist.</param>
internal sealed record PastChange(PastPoint Before, KeyValue Pair, KeyValue? Previous)
{
    public bool IsDeletion => Pair.Version == 0;
}
