using Google.Protobuf;

namespace Netcd.Simulation.Clients.V3;

/// <summary>The small key space that the v3 clients share, under two prefixes.</summary>
internal static class SimulatedV3Keys
{
    public const string All = "d";

    private const int Count = 6;

    public static string Draw(SimulationRandom random) => Name(random.Below(Count));

    /// <summary>Draws a key other than <paramref name="key"/>.</summary>
    public static string DrawOther(SimulationRandom random, string key)
    {
        var other = random.Below(Count - 1);
        return Name(Name(other) == key ? Count - 1 : other);
    }

    public static string DrawPrefix(SimulationRandom random) => random.Pick(["d0/", "d1/", All]);

    /// <summary>Returns the range end for <paramref name="prefix"/>.</summary>
    public static ByteString EndOf(string prefix) => ByteString.CopyFromUtf8($"{prefix[..^1]}{(char)(prefix[^1] + 1)}");

    private static string Name(int number) => $"d{number % 2}/k{number}";
}
