using Netcd.Server;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients;

/// <summary>
/// A client that sends one request at a time to its current member. On a timeout it fails over to another member; the request may still
/// be executed.
/// </summary>
/// <param name="simulation">The simulation.</param>
/// <param name="random">The client's own random generator.</param>
internal abstract class SimulatedClient(Simulation simulation, SimulationRandom random)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan TimeoutMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan LatencyMin = TimeSpan.FromMilliseconds(0.1);
    private static readonly TimeSpan LatencyMax = TimeSpan.FromMilliseconds(3);

    private Host _host = random.Pick(simulation.Hosts);

    public long TimedOut { get; private set; }

    protected Simulation Simulation => simulation;

    protected SimulationRandom Random => random;

    public void Start() => simulation.Timeline.After(random.Between(PauseMin, PauseMax), SendRequest);

    /// <summary>Chooses a request for a member.</summary>
    /// <returns>A function that executes the request on a member and returns the client's response handler.</returns>
    protected abstract Func<SimulatedProcess, Member, Task<Action>> Choose(Member target);

    private void SendRequest()
    {
        if (simulation.IsQuiet)
        {
            return;
        }

        if (_host.ServingMember is not { } member)
        {
            _host = random.Pick(simulation.Hosts);
            Start();
            return;
        }

        var request = new PendingRequest();
        var serveAsync = Choose(member);
        var process = _host.Process!; // A running member has a process.
        simulation.Timeline.After(random.Between(TimeoutMin, TimeoutMax), () => OnTimeout(request));
        simulation.Timeline.After(
            NextLatency(), () => process.Spawn(async () => DeliverResponse(request, await serveAsync(process, member))));
    }

    /// <summary>Delivers the response, unless it is lost.</summary>
    private void DeliverResponse(PendingRequest request, Action handle)
    {
        if (random.Percent(simulation.LostResponsesPercent))
        {
            simulation.LostResponses++;
            return;
        }

        simulation.Timeline.After(NextLatency(), () =>
        {
            if (request.IsPending)
            {
                request.IsPending = false;
                handle();
                Start();
            }
        });
    }

    private void OnTimeout(PendingRequest request)
    {
        if (request.IsPending)
        {
            request.IsPending = false;
            TimedOut++;
            _host = random.Pick(simulation.Hosts);
            Start();
        }
    }

    private TimeSpan NextLatency() => random.Between(LatencyMin, LatencyMax);

    private sealed class PendingRequest
    {
        /// <summary>Whether the client is still waiting.</summary>
        public bool IsPending { get; set; } = true;
    }
}
