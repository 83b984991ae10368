using Netcd.Mvcc.Commands;
using Netcd.Wire;

namespace Netcd.Server.Compatibility.Applying;

/// <summary>What a member does with an entry that is neither for v2 nor for the cluster. A start and a replay ask this too.</summary>
/// <param name="Action">What it does.</param>
/// <param name="Error">Why it stops and what to do, as a sentence fragment. Empty for the other actions.</param>
internal readonly record struct V3EntryVerdict(V3EntryAction Action, string Error)
{
    /// <param name="entry">The entry.</param>
    /// <param name="keepsV3Data">Whether the member has a v3 store.</param>
    /// <param name="hasInactiveUsers">Whether its <c>db</c> has users of an etcd that it has not loaded.</param>
    /// <param name="allowsSkipping">Whether it runs with <c>--allow-v3-keys</c>.</param>
    public static V3EntryVerdict Of(EntryEnvelope entry, bool keepsV3Data, bool hasInactiveUsers, bool allowsSkipping)
    {
        if (keepsV3Data && FindUnknownRule((ApplyRules)entry.Header.Rules) is { } unknown)
        {
            return new(V3EntryAction.Stop, unknown);
        }

        if (UnservedV3Request.CreatesNetcdUsers(entry))
        {
            return keepsV3Data ? new(V3EntryAction.Apply, "") : new(V3EntryAction.Stop, UnservedV3Request.UsersNotKeptError);
        }

        if (hasInactiveUsers && UnservedV3Request.CreatesUsers(entry))
        {
            return SkipOrStop(UnservedV3Request.InactiveUsersError, allowsSkipping); // An etcd adds to those users.
        }

        return keepsV3Data && Enum.IsDefined(entry.Kind) ? new(V3EntryAction.Apply, "")
            : UnservedV3Request.FindWrite(entry) is { } written ? SkipOrStop(UnservedV3Request.DescribeError(written), allowsSkipping)
            : new(V3EntryAction.Ignore, "");
    }

    /// <summary>Says why an entry with these rules cannot be applied, as a sentence fragment. Null if all of them are known.</summary>
    public static string? FindUnknownRule(ApplyRules rules) => (rules & ~ApplyRules.All) == ApplyRules.None
        ? null
        : $"it names a rule that only a later version of netcd knows (0x{(uint)(rules & ~ApplyRules.All):x}), and would have another "
            + "result without it; use the version that wrote it, or a later one";

    private static V3EntryVerdict SkipOrStop(string error, bool allowsSkipping) =>
        allowsSkipping ? new(V3EntryAction.Skip, "") : new(V3EntryAction.Stop, error);
}

internal enum V3EntryAction
{
    Apply,

    /// <summary>It changes nothing in a member without v3 data.</summary>
    Ignore,

    /// <summary>It is a write that this member loses, as its operator has allowed.</summary>
    Skip,
    Stop,
}
