using System.Diagnostics.CodeAnalysis;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.V3.Keys;

namespace Netcd.Ctl.Connections;

/// <summary>Lets v3 run a read that would fail on v2, so that <c>get</c> finds what <c>put</c> has written.</summary>
/// <remarks>Scripts for v2 keep their exit codes: a miss still fails, and where v2 is served, only a terminal gets v3's key.</remarks>
internal static class V3Fallback
{
    /// <summary>Call it when the endpoint serves no v2.</summary>
    /// <exception cref="V3MeantException">The command is <c>member list</c>, or <c>get</c> of a key that v3 has.</exception>
    public static async Task YieldWithoutV2Async(Invocation call, NetcdClientOptions options)
    {
        if (call.MayFallBackToV3 && (call.Arguments.Count == 0 || await HasKeyAsync(call, options)))
        {
            Yield(call, "the endpoint serves no v2");
        }
    }

    /// <summary>Call it when v2 lacks the key of a <c>get</c>.</summary>
    /// <exception cref="V3MeantException">A person reads the output, v2 has no key at all, and v3 has this one.</exception>
    public static async Task YieldAfterMissAsync(Invocation call, V2Session cluster)
    {
        if (call.MayFallBackToV3 && await IsUnusedOnTerminalAsync(call, cluster) && await HasKeyAsync(call, cluster.V3Options))
        {
            Yield(call, "v2 has no keys");
        }
    }

    /// <summary>Returns whether the output is a terminal and v2 has no key at all, so that the user probably means v3.</summary>
    public static async Task<bool> IsUnusedOnTerminalAsync(Invocation call, V2Session cluster)
    {
        try
        {
            return call.Console.IsOutputTerminal
                && (await cluster.Client.Keys.GetAsync("/", cancellationToken: cluster.TimeoutToken)).Node.Nodes.Count == 0;
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task<bool> HasKeyAsync(Invocation call, NetcdClientOptions options)
    {
        var request = new RangeRequest { Key = V3KeyCommands.BytesOf(call.Arguments[0]), CountOnly = true };
        try
        {
            return (await V3Probe.SendAsync(options, (client, stop) => client.Keys.RangeAsync(request, stop)))?.Count > 0;
        }
        catch (NetcdV3Exception)
        {
            return false;
        }
    }

    [DoesNotReturn]
    private static void Yield(Invocation call, string reason)
    {
        call.Console.Errors.WriteLine($"Note: This command uses the v3 API, because {reason}. Set ETCDCTL_API=3 to hide this.");
        call.Console.Errors.Flush();
        throw new V3MeantException();
    }
}
