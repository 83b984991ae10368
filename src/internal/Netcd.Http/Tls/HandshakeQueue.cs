using System.Runtime.CompilerServices;
using Netcd.Platform;

namespace Netcd.Http.Tls;

/// <summary>What a handshake waits for in a <see cref="HandshakeQueue"/>.</summary>
internal enum HandshakeStep
{
    /// <summary>The first step for a gRPC client.</summary>
    FirstOfGrpc,

    /// <summary>The first step for any other client, such as a probe.</summary>
    FirstOfHttp,

    /// <summary>A later step.</summary>
    Next,
}

/// <summary>Runs the computing steps of TLS handshakes on the thread pool, a few at a time (decision 20). Thread-safe.</summary>
/// <remarks>
/// A step lasts until the handshake waits for its client again, so a silent client holds nothing. Handshakes that have begun come first.
/// Of the others the newest comes first, since its client will wait longest, and gRPC alternates with HTTP.
/// </remarks>
public sealed class HandshakeQueue
{
    private readonly Lock _lock = new();
    private readonly LinkedList<Action> _begun = [];
    private readonly LinkedList<Action> _grpc = [];
    private readonly LinkedList<Action> _http = [];
    private readonly int _stepsMax;
    private readonly PoolWorkers _workers;
    private bool _prefersGrpc;

    /// <param name="stepsMax">How many steps run at once.</param>
    /// <param name="schedule">Runs one step later, behind the other work of the process.</param>
    public HandshakeQueue(int stepsMax, Action<IThreadPoolWorkItem> schedule)
    {
        _stepsMax = stepsMax;
        _workers = new PoolWorkers(() => Dequeue()?.Invoke(), () => Count > 0, schedule);
    }

    /// <summary>Creates a queue that takes half of the processors.</summary>
    public HandshakeQueue()
        : this((Environment.ProcessorCount + 1) / 2, PoolWorkers.ScheduleLast)
    {
    }

    /// <summary>The steps that wait.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _begun.Count + _grpc.Count + _http.Count;
            }
        }
    }

    /// <summary>Whether a new step would wait for a good part of a second.</summary>
    public bool IsBacklogged => Count > 64 * _stepsMax;

    /// <summary>The code after the await is the step.</summary>
    /// <param name="step">Decides its place.</param>
    /// <param name="closed">Moves it to the front, so that a connection whose client has left ends soon.</param>
    internal Waiter WaitAsync(HandshakeStep step, CancellationToken closed) => new(this, step, closed);

    private void Enqueue(LinkedListNode<Action> node, HandshakeStep step, CancellationToken closed)
    {
        lock (_lock)
        {
            (step == HandshakeStep.Next || closed.IsCancellationRequested ? _begun : step == HandshakeStep.FirstOfGrpc ? _grpc : _http)
                .AddLast(node);
        }

        _workers.Wake(_stepsMax);
    }

    private void Promote(LinkedListNode<Action> node)
    {
        lock (_lock)
        {
            if (node.List is { } list)
            {
                list.Remove(node);
                _begun.AddFirst(node);
            }
        }
    }

    private Action? Dequeue()
    {
        lock (_lock)
        {
            var node = _begun.First;
            if (node is null)
            {
                node = _prefersGrpc ? _grpc.Last ?? _http.Last : _http.Last ?? _grpc.Last;
                _prefersGrpc = node?.List != _grpc;
            }

            node?.List?.Remove(node);
            return node?.Value;
        }
    }

    /// <summary>Never completes at once. A task could, and the step would then run on the socket thread.</summary>
    internal sealed class Waiter(HandshakeQueue queue, HandshakeStep step, CancellationToken closed) : INotifyCompletion
    {
        private CancellationTokenRegistration _registration;

        public bool IsCompleted { get; private set; }

        public Waiter GetAwaiter() => this;

        public void OnCompleted(Action continuation)
        {
            var node = new LinkedListNode<Action>(continuation);
            _registration = closed.UnsafeRegister(_ => queue.Promote(node), state: null);
            queue.Enqueue(node, step, closed);
        }

        public void GetResult()
        {
            IsCompleted = true;
            _registration.Unregister();
        }
    }
}
