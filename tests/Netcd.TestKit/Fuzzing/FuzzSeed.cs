using System.Globalization;

namespace Netcd.TestKit.Fuzzing;

/// <summary>The seed of fuzz tests: <c>NETCD_SEED</c> if it is set, a new one in a long run, and otherwise always the same.</summary>
public static class FuzzSeed
{
    public static int Value { get; } = Environment.GetEnvironmentVariable("NETCD_SEED") is { Length: > 0 } seed
        ? int.Parse(seed, CultureInfo.InvariantCulture)
        : LongRun.IsOn ? Random.Shared.Next() : 1;

    /// <summary>The variables that replay this run.</summary>
    public static string Replay { get; } = $"Replay: NETCD_SEED={Value}{(LongRun.IsOn ? " NETCD_LONG=1" : "")}";

    /// <summary>Describes the input that failed, and how to get it again.</summary>
    public static InvalidOperationException Failure(int number, ReadOnlySpan<byte> input, Exception cause) => new(
        $"{Replay}. Input {number} has {input.Length} bytes: {Convert.ToHexString(input[..Math.Min(input.Length, 400)])}", cause);
}
