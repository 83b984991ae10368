using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Diagnosis;

/// <summary><c>top</c>: what the members do, again and again.</summary>
internal static class Top
{
    private const string ClearScreen = "\u001b[H\u001b[J";

    public static Command Command { get; } = new("top", "show members, rates and watchers live, until CTRL+C")
    {
        Arguments = " ",
        IsOfEtcdctl = false,
        Flags =
        [
            new(FlagKind.Number, "interval", "seconds between two pictures", "2"),
            new(FlagKind.Number, "count", "how many pictures to show; 0 for no end", "0"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        using var interrupted = new Interruption();
        var options = Cluster.OptionsOf(call);
        using var cluster = await Cluster.OpenAsync(call).ConfigureAwait(false);
        var interval = TimeSpan.FromSeconds(Math.Clamp(call.Flags.Number("interval"), 1, 3600));
        var before = new Dictionary<string, MemberLoad>();
        IReadOnlyList<ClusterMember> members = [];
        for (var picture = 1L; ; picture++)
        {
            members = await ListAsync(call, cluster, members).ConfigureAwait(false);
            var states = await Task.WhenAll(members.Select(async member =>
                new MemberActivity(member, before.GetValueOrDefault(member.Id), await MemberLoad.ReadAsync(options, member).ConfigureAwait(false)))).ConfigureAwait(false);
            Print(call, states);
            before = states.Where(state => state.Now is not null).ToDictionary(state => state.Member.Id, state => state.Now!);
            await call.Console.Output.FlushAsync(CancellationToken.None).ConfigureAwait(false);
            if (picture == call.Flags.Number("count"))
            {
                return ExitCode.Done;
            }

            try
            {
                await Task.Delay(interval, interrupted.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException)
            {
                return ExitCode.Done;
            }
        }
    }

    /// <summary>The members, or those that were there before while none answers: that all are down is worth to be seen.</summary>
    private static async Task<IReadOnlyList<ClusterMember>> ListAsync(Invocation call, Cluster cluster, IReadOnlyList<ClusterMember> before)
    {
        try
        {
            return await cluster.Client.Members.ListAsync().ConfigureAwait(false);
        }
        catch (ClusterUnavailableException) when (before.Count > 0)
        {
            return before;
        }
        catch (NetcdException problem)
        {
            throw new CommandException(ExitCode.ServerError, Failure.Describe(call, problem));
        }
    }

    private static void Print(Invocation call, MemberActivity[] states)
    {
        if (call.WantsJson)
        {
            JsonLine.Print(call.Console.Output, json => json.WriteObjects("members", states, state => state.Write(json)));
            return;
        }

        call.Console.Output.Write(call.Console.IsScreen ? ClearScreen : "");
        call.Console.Output.WriteLine(MemberActivity.Heading);
        foreach (var state in states)
        {
            call.Console.Output.WriteLine(state.ToString());
        }
    }
}
