using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Server.State;
using Netcd.Simulation.Checks.V3;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Clients.V3;

/// <summary>A v3 client that watches a prefix, moves between members, and resumes after the last revision that it has seen.</summary>
internal sealed class SimulatedV3Watcher(Simulation simulation, SimulationRandom random, int number, string prefix)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(300);
    private static readonly TimeSpan ReadingTimeMax = TimeSpan.FromSeconds(1);

    private readonly V3WatchChecks _checks = new(simulation.Checks.V3.History, $"v3 watcher {number} of {prefix}", prefix);
    private Stream? _stream;

    public string Name => $"v3 watcher {number} of {prefix}";

    public long Count => _checks.Count;

    /// <summary>The first change that it has not received, or null if it is up to date.</summary>
    public V3KeyState? Missed => _checks.Missed(simulation.Checks.V3.History.Last);

    /// <summary>Connects to a member, and reconnects whenever that member is gone.</summary>
    public void Start()
    {
        if (_stream is null or { Process.IsDead: true } || random.Percent(3))
        {
            Disconnect();
            Connect();
        }
        else if (random.Percent(20))
        {
            Send(_stream, new WatchRequest { ProgressRequest = new WatchProgressRequest() });
        }

        simulation.Timeline.After(RetryInterval, Start);
    }

    private void Connect()
    {
        var host = random.Pick(simulation.Hosts);
        if (host.ServingMember is not { } member)
        {
            return;
        }

        var stream = new Stream(host.Process!); // A running member has a process.
        _stream = stream;
        stream.Process.Spawn(() => ServeAsync(stream, member));
        Send(stream, new WatchRequest
        {
            CreateRequest = new WatchCreateRequest
            {
                Key = ByteString.CopyFromUtf8(prefix),
                RangeEnd = SimulatedV3Keys.EndOf(prefix),
                StartRevision = _checks.Next,
                PrevKv = random.Percent(50),
            },
        });
    }

    private async Task ServeAsync(Stream stream, Server.Member member)
    {
        try
        {
            await new InProcessV3Api(member, AuthModel.Root)
                .Watch(response => ReceiveAsync(stream, response, member.V3.Store))
                .RunAsync(stream.Requests.Reader, CancellationToken.None);
        }
        catch (ValueUnavailableException) when (member.IsDamaged)
        {
            _stream = _stream == stream ? null : _stream; // The dispatcher makes it "unavailable", and the client resumes.
        }
    }

    /// <returns>A task that completes when the client has read the response, which may take a while.</returns>
    private Task ReceiveAsync(Stream stream, WatchResponse response, Mvcc.MvccReader store)
    {
        foreach (var received in simulation.Bug.OnWatch(response))
        {
            if (stream != _stream)
            {
                break; // The client has left this stream.
            }

            if (received.CancelReason.EndsWith("user name is empty", StringComparison.Ordinal))
            {
                _stream = null; // The watch is older than authentication. Resume it as root.
                break;
            }

            if (received.Canceled)
            {
                _checks.OnCompacted(received.CompactRevision, store.CurrentRevision);
                _stream = null; // Like a client that rereads all keys.
                break;
            }

            _checks.OnResponse(received);
            simulation.Checks.V3.Responses.OnReceived(received.Events.Count > 0 ? received.Events[^1].Kv.ModRevision : 1);
        }

        if (!random.Percent(5))
        {
            return Task.CompletedTask;
        }

        var isRead = new TaskCompletionSource();
        stream.Process.After(random.Between(TimeSpan.Zero, ReadingTimeMax), () =>
        {
            if (store.CurrentRevision % 4 == 0)
            {
                store.DropBacklogs(bytesMin: 1); // As when memory is short.
            }

            isRead.SetResult();
        });
        return isRead.Task;
    }

    private void Disconnect()
    {
        if (_stream is { } left)
        {
            _stream = null;
            // A cancellation token would do this on another thread.
            left.Process.Execute(() => left.Requests.Writer.Complete(new OperationCanceledException()));
        }
    }

    /// <summary>A stream keeps its order, although a prolonged freeze can reorder the actions of a process.</summary>
    private static void Send(Stream stream, WatchRequest request)
    {
        stream.InFlight.Enqueue(request);
        stream.Process.Execute(() => stream.Requests.Writer.TryWrite(stream.InFlight.Dequeue()));
    }

    private sealed class Stream(SimulatedProcess process)
    {
        public SimulatedProcess Process => process;

        public Queue<WatchRequest> InFlight { get; } = [];

        public Channel<WatchRequest> Requests { get; } =
            Channel.CreateUnbounded<WatchRequest>(new UnboundedChannelOptions { AllowSynchronousContinuations = true });
    }
}
