namespace Netcd.Api.V2.Keys;

/// <summary>The v2 error codes that have their own HTTP status, and all errors with a fixed message.</summary>
internal static class V2Errors
{
    public const int KeyNotFound = 100;
    public const int CompareFailed = 101;
    public const int NotAFile = 102;
    public const int KeyExists = 105;
    public const int DirectoryNotEmpty = 108;
    public const int Unauthorized = 110;
    public const int QuotaExceeded = 111;
    public const int RaftInternal = 300;
    public const int LeaderElection = 301;

    private const int PrevValueRequired = 201;
    private const int TtlNotANumber = 202;
    private const int IndexNotANumber = 203;
    private const int InvalidField = 209;
    private const int InvalidForm = 210;
    private const int RefreshValue = 211;
    private const int RefreshTtlRequired = 212;

    public static readonly V2Error InvalidPrevIndex = InvalidIndex("prevIndex");
    public static readonly V2Error InvalidWaitIndex = InvalidIndex("waitIndex");
    public static readonly V2Error InvalidRecursive = InvalidFlag("recursive");
    public static readonly V2Error InvalidSorted = InvalidFlag("sorted");
    public static readonly V2Error InvalidWait = InvalidFlag("wait");
    public static readonly V2Error InvalidDir = InvalidFlag("dir");
    public static readonly V2Error InvalidQuorum = InvalidFlag("quorum");
    public static readonly V2Error InvalidStream = InvalidFlag("stream");
    public static readonly V2Error InvalidHints = InvalidFlag("hints");
    public static readonly V2Error InvalidNoValueOnSuccess = InvalidFlag("noValueOnSuccess");

    public static readonly V2Error WaitWithoutGet =
        new(InvalidField, "Invalid field", "\"wait\" can only be used with GET requests");

    public static readonly V2Error EmptyPrevValue =
        new(PrevValueRequired, "PrevValue is Required in POST form", "\"prevValue\" cannot be empty");

    public static readonly V2Error InvalidTtl =
        new(TtlNotANumber, "The given TTL in POST form is not a number", "invalid value for \"ttl\"");

    // etcd quotes the parameter name in every message except these two.
    public static readonly V2Error InvalidPrevExist = new(InvalidField, "Invalid field", "invalid value for prevExist");
    public static readonly V2Error InvalidRefresh = new(InvalidField, "Invalid field", "invalid value for refresh");

    public static readonly V2Error ValueOnRefresh =
        new(RefreshValue, "Value provided on refresh", "A value was provided on a refresh");

    public static readonly V2Error NoTtlOnRefresh =
        new(RefreshTtlRequired, "A TTL must be provided on refresh", "No TTL value set");

    /// <summary>The request has no valid credentials, or the user lacks permission.</summary>
    public static readonly V2Error AuthRequired =
        new(Unauthorized, "The request requires user authentication", "Insufficient credentials");

    /// <summary>Uses the code of an overloaded etcd, so that etcd's clients try another member.</summary>
    public static readonly V2Error TooManyLogins =
        new(RaftInternal, "Raft Internal Error", "netcd: too many pending password checks, try again later");

    /// <summary>
    /// Creates the error for a key that is too long for its depth. A snapshot repeats a key's path at each level, so one key with a
    /// million levels, which etcd accepts, produces a snapshot of over 100 GB. etcd's own reader fails at 10,000 levels.
    /// </summary>
    public static V2Error KeyTooDeep(long lengthTimesDepthMax) => new(
        InvalidField,
        "Invalid field",
        $"the key is too long for so many levels: its length times its levels may be {lengthTimesDepthMax}");

    /// <summary>Creates the error for a client beyond its limit. Send it with status 429, which etcd's clients report.</summary>
    public static V2Error OverLimit(string refusal) => new(RaftInternal, "Too Many Requests", refusal);

    /// <summary>Creates the error for a prefix at its quota. The code is netcd's own: clients would retry one of the 300s.</summary>
    public static V2Error OverQuota(string refusal) => new(QuotaExceeded, "Quota exceeded", refusal);

    /// <summary>Creates the error for a query or body that is not a valid form. The cause is the parser's message.</summary>
    public static V2Error MalformedForm(string cause) => new(InvalidForm, "Invalid POST form", cause);

    /// <summary>Creates the error for a proposal that was rejected or timed out.</summary>
    public static V2Error ProposalFailed(string cause) => new(RaftInternal, "Raft Internal Error", cause);

    private static V2Error InvalidIndex(string name) =>
        new(IndexNotANumber, "The given index in POST form is not a number", $"invalid value for \"{name}\"");

    private static V2Error InvalidFlag(string name) => new(InvalidField, "Invalid field", $"invalid value for \"{name}\"");
}
