using System.Text;

namespace Netcd.LoadTest.Workloads.V3.Store;

/// <summary>Values that a backup packs to between a fourth and a fifth, as it does Kubernetes' objects: field names, and IDs.</summary>
internal static class ObjectLikeValues
{
    /// <summary>Much more than a compressor looks back.</summary>
    private const int TextBytes = 32 << 20;

    private static readonly byte[] Text = CreateText();

    public static byte[] Of(int number, int bytes) => Text.AsSpan((int)((long)number * bytes % (TextBytes - bytes)), bytes).ToArray();

    private static byte[] CreateText()
    {
        var random = new Random(Seed: 1);
        string[] fields = [.. Enumerable.Range(0, 40).Select(_ => random.GetString("abcdefghijklmnopqrstuvwxyz./", length: 72))];
        var text = new StringBuilder();
        for (var field = 0; text.Length < TextBytes; field++)
        {
            text.Append(fields[field % fields.Length]).Append(random.GetHexString(stringLength: 32, lowercase: true));
        }

        return Encoding.ASCII.GetBytes(text.ToString());
    }
}
