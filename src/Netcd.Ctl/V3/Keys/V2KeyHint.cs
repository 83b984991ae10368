using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.V2.Keys;

namespace Netcd.Ctl.V3.Keys;

/// <summary>Tells the user of a v3 command about a key that only v2 has.</summary>
internal static class V2KeyHint
{
    /// <summary>Looks up the command's key or prefix in v2, if v3 has nothing in the range.</summary>
    /// <param name="call">The invocation.</param>
    /// <param name="v3">The command's client.</param>
    /// <param name="key">The key or prefix, as the user wrote it.</param>
    /// <param name="range">The range that v3 must lack; null if the command has found it empty.</param>
    public static async Task NoteAsync(Invocation call, NetcdV3Client v3, string key, V3KeyRange? range)
    {
        using var timeout = new CancellationTokenSource(v3.Options.ConnectTimeout, v3.Options.Time);
        try
        {
            using var client = V3Clients.OpenV2AsGuest(v3);
            var node = (await client.Keys.GetAsync(V2KeyInvocation.Clean(key), cancellationToken: timeout.Token)).Node;
            if ((!node.IsDirectory || node.Nodes.Count > 0)
                && (range is not { } keys || await IsEmptyAsync(v3, keys, timeout.Token)))
            {
                lock (call.Console.Errors)
                {
                    call.Console.Errors.WriteLine(
                        $"Note: This command uses the v3 API, but only v2 has {(node.IsDirectory ? "keys at" : "the key")} "
                            + $"{GoStrings.Quote(key)}. For v2, set ETCDCTL_API=2 and use get, ls, watch or rm.");
                    call.Console.Errors.Flush();
                }
            }
        }
        catch (Exception problem) when (problem is NetcdException or NetcdV3Exception or OperationCanceledException or ArgumentException)
        {
            // There is no such key, no v2 API or no permission, or the endpoint has a form that only v3 accepts.
        }
    }

    private static async Task<bool> IsEmptyAsync(NetcdV3Client client, V3KeyRange range, CancellationToken cancellationToken)
    {
        var request = new RangeRequest { Key = range.Key, RangeEnd = range.End, CountOnly = true, Serializable = true };
        return (await client.Keys.RangeAsync(request, cancellationToken)).Count == 0;
    }
}
