namespace Netcd.Api.V2.Keys;

/// <summary>The parameters that a v2 keys request may have in its query or form body. Names are case-sensitive.</summary>
internal enum V2Parameter
{
    PrevIndex,
    WaitIndex,
    Recursive,
    Sorted,
    Wait,
    Dir,
    Quorum,
    Stream,
    PrevValue,
    NoValueOnSuccess,
    Ttl,
    PrevExist,
    Refresh,
    Hints,
    Value,
}
