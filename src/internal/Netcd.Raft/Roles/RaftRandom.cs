namespace Netcd.Raft.Roles;

/// <summary>A SplitMix64 pseudo-random generator. Its sequence depends only on the seed, on every runtime.</summary>
internal struct RaftRandom(ulong seed)
{
    private ulong _state = seed;

    public ulong Next()
    {
        var mixed = _state += 0x9E3779B97F4A7C15;
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58476D1CE4E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D049BB133111EB;
        return mixed ^ (mixed >> 31);
    }
}
