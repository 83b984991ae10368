using Netcd.Server.Admission;
using Netcd.SharedSource;

namespace Netcd.Hosting;

/// <summary>One reading of <c>--client-limits-file</c>: its text, or why there is none.</summary>
internal readonly record struct LimitsFileContent(string? Text, string? Problem)
{
    private const int BytesMax = 1 << 20;

    public static LimitsFileContent Read(string path)
    {
        try
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);
            if (!file.CanSeek || file.Length > BytesMax)
            {
                return new(Text: null, "it must be a regular file of at most 1 MiB");
            }

            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            var text = SavedText.DecodeLeniently(bytes); // A rule with an invalid byte gets a warning, and the others hold.
            return text.Contains('\0', StringComparison.Ordinal) ? new(Text: null, SavedText.NotUtf8) : new(text, Problem: null);
        }
        catch (Exception failure) when (failure is FileNotFoundException or DirectoryNotFoundException)
        {
            return new(Text: null, "no such file or directory");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return new(Text: null, Directory.Exists(path) ? "is a directory" : failure.Message.TrimEnd('.'));
        }
    }

    /// <summary>Returns the limits, or null and the problem.</summary>
    public LimitsFile? Parse(out string? problem)
    {
        problem = Problem;
        try
        {
            return Text is null ? null : LimitsFile.Parse(Text);
        }
        catch (FormatException fault)
        {
            problem = fault.Message;
            return null;
        }
    }
}
