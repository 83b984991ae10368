using Netcd.Raft.Roles;

namespace Netcd.Raft.Tests.RandomRuns;

/// <summary>Seeded random choices that are identical on every runtime.</summary>
internal sealed class RandomChoices(int seed)
{
    private RaftRandom _random = new((ulong)seed);

    public int Below(int bound) => (int)(_random.Next() % (ulong)bound);

    public bool OneIn(int count) => Below(count) == 0;

    public T Pick<T>(IReadOnlyList<T> items) => items[Below(items.Count)];
}
