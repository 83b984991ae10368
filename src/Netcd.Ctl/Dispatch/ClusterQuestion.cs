using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Use = Netcd.Ctl.Connections.ClusterApi.Use;

namespace Netcd.Ctl.Dispatch;

/// <summary>What a command of etcdctl asks the cluster about its APIs.</summary>
/// <param name="call">Has the global flags of the line.</param>
/// <param name="words">The command and its arguments.</param>
internal sealed class ClusterQuestion(Invocation call, IReadOnlyList<string> words)
{
    private string Key => words is [not ("user" or "role" or "auth"), var key, ..] ? key : "";

    /// <summary>Returns the API, and the flags that the command needs to miss nothing.</summary>
    /// <param name="isPlainWatch">Whether the line watches one key, and runs no program.</param>
    /// <exception cref="CommandException">The cluster does not tell.</exception>
    public async Task<(EtcdApi Api, string[] Flags)> ChooseAsync(bool isPlainWatch)
    {
        if (isPlainWatch && await ClusterApi.TryAskAsync(call, Key, static v2 => v2 == Use.Empty) is (Use.Empty, Use.Empty))
        {
            return await FirstChange.WaitAsync(call, Key);
        }

        try
        {
            return (await (words[0] switch
            {
                "ls" => ChooseForListingAsync(),
                "member" => ClusterApi.FindAsync(call, CommandSubject.Members, key: ""),
                "endpoint" => ClusterApi.FindAsync(call, CommandSubject.Health, key: ""),
                _ => ClusterApi.FindAsync(call, CommandSubject.KeysOrUsers, Key),
            }), []);
        }
        catch (CommandException error) when (error.InnerException is not null)
        {
            // With the exit code of v3, which is the default.
            throw ConnectionFailure.Describe(call, error) is { } cause ? V3Exit.Fail(cause) : new(V3Exit.Failure, error.Message);
        }
    }

    /// <summary>After a command has found nothing. It asks nothing beside a login, which shows that the user knows the API.</summary>
    public async Task NoteOtherApiAsync(EtcdApi used)
    {
        var isV3 = used == EtcdApi.V3;
        var found = ClusterApi.HasLogin(call) ? null : await ClusterApi.TryAskAsync(call, Key, v2 => v2 == (isV3 ? Use.Used : Use.Empty));
        if (isV3 ? found is (Use.Used, Use.Empty) : found is (Use.Empty, Use.Used or Use.NeedsLogin))
        {
            call.Console.Note(isV3
                ? "Note: this command has looked in v3, but the cluster uses only v2. Try ls, get or rm with --api 2."
                : "Note: this command has looked in v2, but the cluster uses only v3. Try ls, get or del with --api 3.");
        }
    }

    /// <summary>etcdctl has <c>ls</c> only in v2, so a script for it means v2 in any doubt.</summary>
    private async Task<EtcdApi> ChooseForListingAsync()
    {
        var found = await ClusterApi.TryAskAsync(call, Key, static _ => true);
        if (found is (Use.Used, Use.Used or Use.NeedsLogin))
        {
            call.Console.Note("Note: the cluster uses both APIs, and these are the keys of v2. For those of v3, add --api 3.");
        }

        return found is (Use.NotServed, _) or (Use.Empty, Use.Used or Use.NeedsLogin) ? EtcdApi.V3 : EtcdApi.V2;
    }
}
