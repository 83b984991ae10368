using Netcd.Client.Keys;

namespace Netcd.Client.Elections;

/// <summary>The leader of an election. Immutable.</summary>
/// <param name="Candidate">The value that it campaigned with, such as its address.</param>
/// <param name="Term">A number that increases with each new leader.</param>
public sealed record Leader(string Candidate, ulong Term)
{
    internal static Leader? Of(KeyNode? first) => first is null ? null : new Leader(first.Value ?? "", first.CreatedIndex);
}
