using Netcd.Server.Memory;

namespace Netcd.Server.Tests.Memory;

/// <summary>A heap whose figures the test sets.</summary>
internal sealed class FakeHeap : IHeap
{
    public long AllocatedBytes { get; set; }

    public long UsedBytes { get; set; }

    public long CommittedBytes { get; set; }

    public long EmptyBytes { get; set; }

    public long LimitBytes { get; init; }

    public int Collections { get; set; }

    public CollectionResult LastFull { get; set; }

    public List<CollectionKind> Started { get; } = [];

    /// <summary>Gives a full collection its result. Without it, the collection never ends.</summary>
    public Action? OnFullCollection { get; set; }

    public Action? OnYoungCollection { get; set; }

    public long MeasureLimit() => LimitBytes;

    public void Collect(CollectionKind kind)
    {
        Started.Add(kind);
        Collections++;
        if (kind is CollectionKind.Background or CollectionKind.Compacting && OnFullCollection is not null)
        {
            LastFull = LastFull with { Number = Math.Max(LastFull.Number + 1, Collections) };
            OnFullCollection();
        }
        else if (kind is CollectionKind.Youngest or CollectionKind.Young)
        {
            OnYoungCollection?.Invoke();
        }
    }
}
