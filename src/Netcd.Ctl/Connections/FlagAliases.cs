namespace Netcd.Ctl.Connections;

/// <summary>Lets commands accept the names that the other command table has for the same global flag.</summary>
internal static class FlagAliases
{
    /// <summary>The v2 names that the v3 commands accept, as flags and as variables.</summary>
    public static IReadOnlyDictionary<string, string> OfV3Commands { get; } = new Dictionary<string, string>
    {
        ["endpoint"] = "endpoints",
        ["peers"] = "endpoints",
        ["C"] = "endpoints",
        ["ca-file"] = "cacert",
        ["cert-file"] = "cert",
        ["key-file"] = "key",
        ["username"] = "user",
        ["u"] = "user",
        ["output"] = "write-out",
        ["o"] = "write-out",
        ["timeout"] = "dial-timeout",
        ["total-timeout"] = "command-timeout",
    };

    /// <summary>The v3 names that netcdctl's own commands accept, and under its own name the v2 commands.</summary>
    public static IReadOnlyDictionary<string, string> OfOwnCommands { get; } = new Dictionary<string, string>
    {
        ["user"] = "username",
        ["write-out"] = "output",
        ["w"] = "output",
        ["dial-timeout"] = "timeout",
        ["command-timeout"] = "total-timeout",
    };
}
