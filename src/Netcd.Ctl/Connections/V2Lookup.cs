using Netcd.Client;
using Netcd.Client.Keys;

namespace Netcd.Ctl.Connections;

/// <summary>Reads a v2 key that need not exist.</summary>
internal static class V2Lookup
{
    /// <summary>Returns the node, or null, and the store index. A path below a key is an error unless it may be one.</summary>
    public static async Task<(KeyNode? Node, ulong Index)> FindAsync(
        this KeysClient keys, string key, ReadOptions options, bool mayBeBelowKey, CancellationToken cancellationToken)
    {
        try
        {
            var response = await keys.GetAsync(key, options, cancellationToken);
            return (response.Node, response.StoreIndex);
        }
        catch (NetcdException missing)
            when (missing.ErrorCode == NetcdErrorCode.KeyNotFound || (mayBeBelowKey && missing.ErrorCode == NetcdErrorCode.NotADirectory))
        {
            return (null, missing.Index);
        }
    }
}
