using System.Net;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.Watching;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.V2.Keys;

namespace Netcd.Ctl.V3.Keys;

/// <summary>Tells the user of a v3 command about a key that only v2 has, or leaves the command to v2.</summary>
internal static class V2KeyHint
{
    private const string V3LacksKey = "v3 lacks the key";

    /// <summary>Looks up the command's key or prefix in v2, if v3 has nothing in the range.</summary>
    /// <param name="call">The invocation.</param>
    /// <param name="v3">The command's client.</param>
    /// <param name="key">The key or prefix, as the user wrote it.</param>
    /// <param name="range">The range that v3 must lack; null if the command has found it empty.</param>
    /// <exception cref="V2MeantException">The v2 command must run instead.</exception>
    public static async Task NoteAsync(Invocation call, NetcdV3Client v3, string key, V3KeyRange? range)
    {
        var mayYield = MayYield(call, key);
        using var timeout = new CancellationTokenSource(v3.Options.ConnectTimeout, v3.Options.Time);
        try
        {
            if (await FindAsync(call, v3, key, mayYield, timeout.Token) is not { } found
                || (range is { } keys && !await IsEmptyAsync(v3, keys, timeout.Token)))
            {
                return;
            }

            if (mayYield && await FindReasonForV2Async(v3, key) is { } reason)
            {
                throw new V2MeantException(reason);
            }

            lock (call.Console.Errors)
            {
                call.Console.Errors.WriteLine(
                    $"Note: This command uses the v3 API, but only v2 has {found} {GoStrings.Quote(key)}. For v2, set ETCDCTL_API=2 and "
                        + "use get, ls, watch or rm.");
                call.Console.Errors.Flush();
            }
        }
        catch (Exception problem) when (problem is NetcdException or NetcdV3Exception or OperationCanceledException or ArgumentException)
        {
            // There is no such key, no v2 API or no permission, or the endpoint has a form that only v3 accepts.
        }
    }

    /// <summary>Watches a key in v2 too, while v3 is a guess and lacks it: a v2 script may be waiting for the key's creation.</summary>
    /// <exception cref="V2MeantException">v2 has got the key first, and its command must report that.</exception>
    public static async Task WatchAsync(Invocation call, NetcdV3Client v3, string key, V3KeyRange range, CancellationToken stop)
    {
        try
        {
            if (!MayYield(call, key) || !await IsEmptyAsync(v3, range, stop))
            {
                return;
            }

            using var client = V3Clients.OpenV2AsGuest(v3);
            var change = await client.Keys.WatchAsync(V2KeyInvocation.Clean(key), new WatchOptions(), stop)
                .OfType<KeyChanged>().FirstOrDefaultAsync(stop);
            if (change is not null && await IsEmptyAsync(v3, range, stop) && await V3KeyHistory.HasExistedAsync(v3, key) != true)
            {
                throw new V2MeantException(V3LacksKey) { Flags = [$"--after-index={change.Answer.Node.ModifiedIndex - 1}"] };
            }
        }
        catch (Exception problem) when (problem is NetcdException or NetcdV3Exception or OperationCanceledException or ArgumentException)
        {
            // As above.
        }
    }

    /// <summary>Returns null if v3 is known to have had the key.</summary>
    private static async Task<string?> FindReasonForV2Async(NetcdV3Client v3, string key) =>
        await V3KeyHistory.HasExistedAsync(v3, key) switch
        {
            false => V3LacksKey,
            null when !await V3KeyHistory.WasMigratedAsync(v3, key) => $"{V3LacksKey}, although it may have deleted it",
            _ => null,
        };

    private static bool MayYield(Invocation call, string key) => call.IsV3Guessed && call.Arguments is [var only] && only == key;

    /// <summary>Returns the words for what v2 has at a key; null if that is nothing.</summary>
    private static async Task<string?> FindAsync(
        Invocation call, NetcdV3Client v3, string key, bool mayYield, CancellationToken cancellationToken)
    {
        try
        {
            using var client = V3Clients.OpenV2AsGuest(v3);
            var node = (await client.Keys.GetAsync(V2KeyInvocation.Clean(key), cancellationToken: cancellationToken)).Node;
            return !node.IsDirectory ? "the key" : node.Nodes.Count > 0 || (mayYield && node.ModifiedIndex > 0) ? "keys at" : null;
        }
        catch (NetcdException denied) when (denied.StatusCode is HttpStatusCode.Unauthorized && mayYield
            && (call.Variable("ETCDCTL_USERNAME").Length > 0 || (call.Global.IsGiven("user") && call.Variable("ETCDCTL_USER").Length == 0)))
        {
            return "the key"; // A guest cannot tell, and the user is given in v2's way.
        }
    }

    private static async Task<bool> IsEmptyAsync(NetcdV3Client client, V3KeyRange range, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = range.Key, RangeEnd = range.End, CountOnly = true, Serializable = true };
        return (await client.Keys.RangeAsync(request, cancellationToken)).Count == 0;
    }
}
