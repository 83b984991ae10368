using Netcd.Client.Keys;

namespace Netcd.Ctl.V2.Watching;

/// <summary>The API's name for an action, such as <c>compareAndSwap</c>.</summary>
internal static class ActionName
{
    public static string Of(KeyAction action) =>
        action.ToString() is var name ? char.ToLowerInvariant(name[0]) + name[1..] : "";
}
