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
/// A step lasts until the handshake waits for its client again, so a silent client holds nothing. Handshakes that have begun come first,
/// but only a few steps in a row. New ones go in order, and gRPC alternates with HTTP.
/// <para>
/// If more clients arrive than the CPUs can serve, the oldest is always about to give up, and strict order would finish no handshake. A
/// client that leaves the queue proves that. From then until its line is empty, every second turn goes to the newest.
/// </para>
/// </remarks>
public sealed class HandshakeQueue
{
    /// <summary>A client that sends its bytes one by one has many steps.</summary>
    internal const int BegunInARowMax = 8;

    private readonly Lock _lock = new();
    private readonly LinkedList<Action> _begun = [];
    private readonly Line _grpc = new();
    private readonly Line _http = new();
    private readonly int _stepsMax;
    private readonly PoolWorkers _workers;
    private bool _prefersGrpc;
    private int _begunInARow;

    /// <param name="stepsMax">How many steps run at once.</param>
    /// <param name="schedule">Runs one step later, behind the other work of the process.</param>
    public HandshakeQueue(int stepsMax, Action<IThreadPoolWorkItem> schedule)
    {
        _stepsMax = stepsMax;
        _workers = new PoolWorkers(() => Dequeue()?.Invoke(), () => Count > 0, schedule);
    }

    /// <summary>Creates a queue that may use all processors. Each step waits behind the other work of the pool.</summary>
    public HandshakeQueue()
        : this(Environment.ProcessorCount, PoolWorkers.ScheduleLast)
    {
    }

    /// <summary>The steps that wait.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _begun.Count + _grpc.Steps.Count + _http.Steps.Count;
            }
        }
    }

    /// <summary>Whether a new step would wait for a good part of a second.</summary>
    public bool IsBacklogged => Count > 32 * _stepsMax;

    /// <summary>The code after the await is the step.</summary>
    /// <param name="step">Decides its place.</param>
    /// <param name="closed">Moves it ahead of new handshakes, so that a connection whose client has left ends soon.</param>
    internal Waiter WaitAsync(HandshakeStep step, CancellationToken closed) => new(this, step, closed);

    private void Enqueue(LinkedListNode<Action> node, HandshakeStep step, CancellationToken closed)
    {
        lock (_lock)
        {
            var line = step == HandshakeStep.FirstOfGrpc ? _grpc : _http;
            (step == HandshakeStep.Next || closed.IsCancellationRequested ? _begun : line.Steps).AddLast(node);
        }

        _workers.Wake(_stepsMax);
    }

    private void Promote(LinkedListNode<Action> node)
    {
        lock (_lock)
        {
            if (_grpc.TryAbandon(node) || _http.TryAbandon(node))
            {
                _begun.AddLast(node);
            }
        }
    }

    private Action? Dequeue()
    {
        lock (_lock)
        {
            var line = _http.Steps.Count == 0 || (_prefersGrpc && _grpc.Steps.Count > 0) ? _grpc : _http;
            if (_begun.First is { } begun && (line.Steps.Count == 0 || _begunInARow++ < BegunInARowMax))
            {
                _begun.RemoveFirst();
                return begun.Value;
            }

            _begunInARow = 0;
            _prefersGrpc = line != _grpc;
            return line.Dequeue();
        }
    }

    /// <summary>The first steps of one kind of client.</summary>
    private sealed class Line
    {
        private bool _isOverloaded;
        private bool _tookNewest;

        public LinkedList<Action> Steps { get; } = [];

        public bool TryAbandon(LinkedListNode<Action> node)
        {
            if (node.List != Steps)
            {
                return false;
            }

            Steps.Remove(node);
            _isOverloaded = Steps.Count > 0;
            return true;
        }

        public Action? Dequeue()
        {
            _tookNewest = _isOverloaded && !_tookNewest;
            var node = _tookNewest ? Steps.Last : Steps.First;
            node?.List?.Remove(node);
            _isOverloaded &= Steps.Count > 0;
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
