using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>Says once, on standard error, that a command of both APIs runs on v2 although the user may mean v3.</summary>
internal sealed class V2Notice
{
    private readonly string _text;
    private bool _isPrinted;

    private V2Notice(string text, bool yieldsToV3) => (_text, YieldsToV3) = (text, yieldsToV3);

    /// <summary>Whether v3 runs the command if the member serves no v2.</summary>
    public bool YieldsToV3 { get; }

    public static V2Notice OfDefault(bool yieldsToV3) => new(
        "Note: This command uses the v2 API. Set ETCDCTL_API=3 for v3, whose keys and users are separate, or ETCDCTL_API=2 to hide this.",
        yieldsToV3);

    public static V2Notice Because(string reason) => new(
        $"Note: This command uses the v2 API, because {reason}. Set ETCDCTL_API=3 for v3, or ETCDCTL_API=2 to hide this.",
        yieldsToV3: false);

    /// <param name="cause">The flag or subcommand that only v2 has.</param>
    public static V2Notice DespiteVariable(string cause) => new(
        $"Note: This command uses the v2 API despite ETCDCTL_API=3, because only v2 has {cause}. Set ETCDCTL_API=2 to hide this.",
        yieldsToV3: false);

    public void Print(Terminal console)
    {
        if (!_isPrinted)
        {
            _isPrinted = true;
            console.Errors.WriteLine(_text);
            console.Errors.Flush();
        }
    }
}

/// <summary>Thrown before a command changes anything, if v2 was only the default and v3 is meant.</summary>
internal sealed class V3MeantException() : Exception("The v3 API is meant.");

/// <summary>Thrown before a command changes anything, if v3 was only a guess and v2 is meant.</summary>
internal sealed class V2MeantException(string reason) : Exception(reason)
{
    /// <summary>Further flags for the v2 command.</summary>
    public IReadOnlyList<string> Flags { get; init; } = [];
}
