using System.Text.RegularExpressions;

namespace Netcd.Ctl.Tests.Advice;

/// <summary>Takes the steps that <c>recover</c> has printed.</summary>
internal static class RecoverySteps
{
    /// <param name="cluster">The cluster.</param>
    /// <param name="advice">The output of <c>recover</c>.</param>
    /// <param name="order">The members whose machines are left, in the order of their starts.</param>
    /// <returns>What the commands have printed.</returns>
    public static async Task<string> FollowAsync(AdvisedCluster cluster, string advice, string[] order)
    {
        var printed = "";
        var output = cluster.NewPath();
        foreach (var step in Regex.Matches(advice, @"(?m)^  \d+\. (.*)$").Select(static match => match.Groups[1].Value))
        {
            switch (step.Split(' '))
            {
                case ["Stop", "all", ..]:
                    cluster.KillAll();
                    break;
                case ["For", _, "run:", "netcdctl", .. var command]:
                    var line = string.Join(' ', command.Select(word => word == "recovered" ? output : word));
                    var result = await cluster.RunAsync("n1", line);
                    Assert.True(result.ExitCode == 0, $"{step}: {result}");
                    printed += result.Errors + result.Output;
                    break;
                case ["For", _, "run:", "ETCDCTL_API=3", "netcdctl", "--endpoints", var url, .. var command]:
                    await cluster.RepeatAsync(
                        order.Single(name => cluster.UrlOf(name) == url), string.Join(' ', command), api: "3",
                        static removal => removal.ExitCode == 0 || removal.Errors.Contains("not found", StringComparison.Ordinal));
                    break;
                case ["Move", "each", ..]:
                    Array.ForEach(order, name => cluster.MoveAway(cluster.DataOf(name)));
                    Array.ForEach(order, name => Directory.Move(Path.Combine(output, name), cluster.DataOf(name)));
                    break;
                case ["Add", "this", "to", "the", "usual", "flags", "of", var member, .., "--rejoin", var url]:
                    cluster.SetRejoin(member.TrimEnd(','), url);
                    break;
                case ["Start", "all", ..]:
                    Array.ForEach(order, name => cluster.Start(name));
                    break;
                case ["Keep", "a", "copy", ..] or ["If", "they", "still", "wait", ..]:
                    break;
                default:
                    Assert.Fail($"cannot follow: {step}");
                    break;
            }
        }

        return printed;
    }
}
