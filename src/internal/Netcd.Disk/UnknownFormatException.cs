namespace Netcd.Disk;

/// <summary>Thrown for a file that a newer program wrote in a format that netcd cannot judge. It must not be called damaged.</summary>
/// <param name="file">The file.</param>
/// <param name="evidence">What is new in it.</param>
public sealed class UnknownFormatException(string file, string evidence)
    : IOException($"{file} has a format that this netcd does not know: {evidence}. The file was not changed. Keep it, and use the "
        + "program that wrote it, or a newer netcd.");
