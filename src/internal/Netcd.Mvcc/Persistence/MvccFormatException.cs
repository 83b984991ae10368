namespace Netcd.Mvcc.Persistence;

/// <summary>The stored v3 data is malformed.</summary>
/// <param name="problem">What is wrong, as a sentence fragment.</param>
public sealed class MvccFormatException(string problem) : FormatException($"Stored v3 data: {problem}.");
