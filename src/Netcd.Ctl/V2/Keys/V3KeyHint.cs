using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.V3.Keys;

namespace Netcd.Ctl.V2.Keys;

/// <summary>Tells the user of v2's <c>get</c> and <c>watch</c> that v3 has the key.</summary>
internal static class V3KeyHint
{
    /// <summary>Returns a line to append to the error of a miss; empty if v3 lacks the key or is not served.</summary>
    public static async Task<string> FindAsync(Invocation call, V2Session cluster) =>
        await HasKeyAsync(call, cluster, isPrefix: false) switch
        {
            true => $"\nThe v3 API has the key {GoStrings.Quote(call.Arguments[0])}. {Remedy(call)} to read it.",
            null when !call.IsV2Requested => $"\nThe v3 API may have the key, but requires a login. {Remedy(call)} to look there.",
            _ => "",
        };

    /// <summary>Notes that v3 has the key which a command reads in v2. After a migration, v2's is the stale one.</summary>
    /// <remarks>On a terminal, a watch also says that it watches an empty v2, where it might wait forever.</remarks>
    public static async Task NoteAsync(Invocation call, V2Session cluster, bool isPrefix, bool isWatch)
    {
        // A notice has already said which API this is.
        if (call.IsV2Requested || call.IsEtcdctl || call.Notice is not null)
        {
            return;
        }

        var doubt = await HasKeyAsync(call, cluster, isPrefix) == true
            ? $"and v3 has {(isPrefix ? "keys at" : "the key")} {GoStrings.Quote(call.Arguments[0])}"
            : isWatch && await V3Fallback.IsUnusedOnTerminalAsync(call, cluster) ? "which has no keys, and does not see a put"
            : null;
        if (doubt is not null)
        {
            call.Console.Errors.WriteLine(
                $"Note: This command uses the v2 API, {doubt}. Set ETCDCTL_API=3 for v3, or ETCDCTL_API=2 to hide this.");
            await call.Console.Errors.FlushAsync();
        }
    }

    private static string Remedy(Invocation call) => call.Variable("ETCDCTL_API") == "3" ? "Omit the flags of v2" : "Set ETCDCTL_API=3";

    /// <returns>Null if v3 requires a login.</returns>
    private static async Task<bool?> HasKeyAsync(Invocation call, V2Session cluster, bool isPrefix)
    {
        var key = V3KeyCommands.BytesOf(call.Arguments[0]);
        var range = isPrefix ? V3KeyRange.Prefix(key) : new V3KeyRange(key, ByteString.Empty);
        var request = new RangeRequest { Key = range.Key, RangeEnd = range.End, CountOnly = true, Serializable = true };
        try
        {
            return (await V3Probe.PeekAsync(call, cluster, (client, stop) => client.Keys.RangeAsync(request, stop)))
                ?.Count > 0;
        }
        catch (NetcdV3Exception)
        {
            return null;
        }
    }
}
