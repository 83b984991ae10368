using System.Diagnostics;
using Netcd.Server.Entries;
using Netcd.Server.Time;
using Netcd.Store.V2;

namespace Netcd.Api.V2.Keys;

/// <summary>Converts a validated request to the command that is proposed to Raft.</summary>
internal static class V2CommandFactory
{
    /// <summary>Creates the command. Reads the clock only to convert a TTL to an expiration time.</summary>
    public static V2Command Of(V2RequestKind kind, KeyPath path, V2Request request, SteadyClock clock) => new()
    {
        Method = kind switch
        {
            V2RequestKind.Put => V2Method.Put,
            V2RequestKind.Post => V2Method.Post,
            V2RequestKind.Delete => V2Method.Delete,
            _ => throw new UnreachableException($"{kind} changes nothing."),
        },
        Path = path,
        Value = request.Value,
        Directory = request.Directory,
        PrevValue = request.PrevValue,
        PrevIndex = request.PrevIndex,
        PrevExist = request.PrevExist,
        ExpirationNs = request.TtlSeconds is { } ttl ? TtlArithmetic.ExpirationNs(ttl, clock.BeginTtl().ToUnixNs()) : 0,
        Recursive = request.Recursive,
        Sorted = request.Sorted,
        Refresh = request.Refresh,
    };
}
