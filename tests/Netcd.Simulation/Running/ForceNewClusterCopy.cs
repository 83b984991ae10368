using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Server;
using Netcd.Server.Entries;
using Netcd.Server.Lifecycle;
using Netcd.Server.Proposals;
using Netcd.Simulation.Bugs;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Disk;
using Netcd.Simulation.Network;
using Netcd.Store.V2;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Running;

/// <summary>
/// An isolated member started with --force-new-cluster from a copy of another member's directory. It must accept a write, crash, and
/// still have the write after a restart.
/// </summary>
/// <param name="simulation">The simulation.</param>
/// <param name="original">The host whose directory was copied.</param>
/// <param name="random">Draws the duration of its background work and the kind of crash.</param>
internal sealed class ForceNewClusterCopy(Simulation simulation, Host original, SimulationRandom random)
{
    private static readonly KeyPath MarkerKey = KeyPath.Parse("/1/restored");
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(15);

    private bool _isDone;

    /// <param name="files">The copied directory.</param>
    /// <param name="check">Checks the member once it has started.</param>
    public void Start(MemoryFileSystem files, Action<Member> check)
    {
        simulation.Timeline.After(TimeMax, () =>
        {
            if (!_isDone)
            {
                Fail($"does not take a write and come back with it within {TimeMax}");
            }
        });
        Run(files, isForced: true, async member =>
        {
            check(member);
            var response = await member.Proposals.ProposeAsync(
                new V2Command { Method = V2Method.Put, Path = MarkerKey, Value = "x"u8.ToArray() }, CancellationToken.None);
            if (response is not ProposalResult.V2Applied { Result: V2WriteResult.Done })
            {
                Fail($"responds to a write with {response}");
            }

            var crashKind = random.Percent(50) ? CrashKind.KillProcess : CrashKind.LoseUnsynced;
            var isForcedAgain = random.Percent(50);
            Run(files.Crash(crashKind, seed: 0), isForcedAgain, async restarted =>
            {
                await restarted.Published;
                if (restarted.V2Store.Peek(MarkerKey) is null)
                {
                    Fail($"lost an acknowledged write, after {crashKind}{(isForcedAgain ? " and with the flag once more" : "")}");
                }

                _isDone = true;
            });
        });
    }

    /// <summary>Starts a process on these files, and kills it when <paramref name="body"/> completes.</summary>
    private void Run(MemoryFileSystem files, bool isForced, Func<Member, Task> body)
    {
        var network = new HostNetwork(simulation.Timeline, random.Fork(), new PlantedBug(), new RunTrace());
        var number = network.AddHost(Host.UrlOf(original.Name));
        var process = new SimulatedProcess(simulation.Timeline, random.Fork(), static () => { });
        simulation.Timeline.After(TimeSpan.Zero, () => process.Spawn(RunAsync));

        async Task RunAsync()
        {
            try
            {
                await body(await StartAsync());
            }
            catch (MemberStartException refusal) when (
                original.IsRemovalRequested && refusal.Message.Contains("was removed from its cluster", StringComparison.Ordinal))
            {
                _isDone = true; // The copy holds the member's committed removal, so refusing to start is correct.
            }

            process.Kill();
        }

        Task<Member> StartAsync()
        {
            var time = new ProcessClock(simulation.Timeline, original.Clock, process);
            return Member.StartAsync(
                original.Options with { Threads = process, ForceNewCluster = isForced },
                new SimulatedDisk(files, process, random.Fork(), new DiskSettings(simulation.Bug)),
                time,
                NullLoggerFactory.Instance,
                (options, receiver) => new SimulatedTransport(
                    network, number, process, original.Clock, new PlantedBug(), options, receiver, time),
                new SimulatedInquiry(network, number, process, static _ => null),
                CancellationToken.None);
        }
    }

    [DoesNotReturn]
    private void Fail(string what) =>
        simulation.Fail(Rule.AcknowledgedWritesAreOnDisk, $"A forced new cluster from the directory of {original.Name} {what}");
}
