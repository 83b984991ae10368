using Netcd.Client.Keys;

namespace Netcd.Ctl.Subtrees;

/// <summary>Converts a watch event to the change that replays it on another cluster.</summary>
internal static class EventReplay
{
    /// <summary>Returns null for events on directories, which one change cannot replay.</summary>
    public static SubtreeChange? ToChange(KeyEvent keyEvent, string top)
    {
        var node = keyEvent.Node;
        if (node.IsDirectory || keyEvent.PreviousNode is { IsDirectory: true } || node.Key.Length <= top.TrimEnd('/').Length)
        {
            return null;
        }

        var path = node.Key[top.TrimEnd('/').Length..].TrimStart('/');
        var isDeletion = keyEvent.Action is KeyAction.Delete or KeyAction.CompareAndDelete or KeyAction.Expire;
        var entry = new SubtreeEntry(
            path, isDeletion ? keyEvent.PreviousNode?.Value ?? "" : node.Value ?? "",
            node.TimeToLive is { } left ? (long)Math.Max(1, left.TotalSeconds) : null);
        return isDeletion ? new SubtreeChange(entry, After: null) : new SubtreeChange(Before: null, entry);
    }
}
