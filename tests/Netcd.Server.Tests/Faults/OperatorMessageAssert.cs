using Netcd.Disk;

namespace Netcd.Server.Tests.Faults;

/// <summary>Asserts that an error message tells the operator where it happened, what happened and what to do.</summary>
internal static class OperatorMessageAssert
{
    private static readonly string[] Remedies =
    [
        "Free some space", "Check the device", "Raise the limit", "Restore", "Start it", "restore the whole", "free some",
        "netcdctl recover",
    ];

    public static void AssertComplete(Exception failure)
    {
        var text = failure.Message;
        Assert.True(Remedies.Any(text.Contains), $"no advice: {text}");
        Assert.True(text.Contains(" /", StringComparison.Ordinal) || text.Contains("data directory", StringComparison.Ordinal),
            $"no file: {text}");
        if (failure is WalCorruptException corrupt)
        {
            Assert.Contains($"at byte {corrupt.Offset}", text, StringComparison.Ordinal);
        }
    }
}
