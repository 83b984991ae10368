namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>A minimal line diff of two texts.</summary>
internal static class LineDiff
{
    /// <summary>Returns the removed and added lines, prefixed with <c>- </c> and <c>+ </c>. Omits the common prefix and suffix.</summary>
    public static IEnumerable<string> Between(string before, string after)
    {
        var (old, changed) = (before.Split('\n'), after.Split('\n'));
        var shortest = Math.Min(old.Length, changed.Length);
        var prefix = Enumerable.Range(0, shortest).TakeWhile(line => old[line] == changed[line]).Count();
        var suffix = Enumerable.Range(1, shortest - prefix).TakeWhile(line => old[^line] == changed[^line]).Count();
        return old[prefix..^suffix].Select(line => $"- {line}").Concat(changed[prefix..^suffix].Select(line => $"+ {line}"));
    }
}
