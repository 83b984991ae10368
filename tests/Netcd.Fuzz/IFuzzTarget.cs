namespace Netcd.Fuzz;

/// <summary>A group of parsers, and the valid inputs that the fuzzer begins with.</summary>
internal interface IFuzzTarget
{
    IEnumerable<byte[]> Seeds { get; }

    /// <summary>What the fuzzer inserts. It cannot guess these, since a comparison of two strings shows it no progress.</summary>
    IEnumerable<string> Words { get; }

    /// <summary>Parses one input. Catches only the exceptions that the server takes for a refusal at that place.</summary>
    void Run(byte[] input);
}
