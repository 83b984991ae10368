namespace Netcd.SharedSource.Clients;

/// <summary>A client's HTTP connections. Each new one uses the certificates as they are then. Thread-safe.</summary>
/// <remarks>
/// The TLS options of a <see cref="SocketsHttpHandler"/> are fixed. So one with outdated options refuses to connect, and the request,
/// of which nothing was sent, goes to a new handler.
/// </remarks>
internal sealed class ConnectionPool : HttpMessageHandler
{
    private readonly object _gate = new();
    private readonly ClientTlsSource _tls;
    private readonly Func<ClientTls, SocketsHttpHandler> _create;
    private readonly Func<ClientTls, SocketsHttpHandler, HttpMessageHandler> _wrap;
    private volatile Handlers _current;

    /// <param name="tls">The client's certificates.</param>
    /// <param name="create">Creates a handler that has a connect callback.</param>
    /// <param name="wrap">Adds the handlers around it.</param>
    public ConnectionPool(
        ClientTlsSource tls, Func<ClientTls, SocketsHttpHandler> create, Func<ClientTls, SocketsHttpHandler, HttpMessageHandler> wrap)
    {
        (_tls, _create, _wrap) = (tls, create, wrap);
        _current = CreateHandlers();
        Invoker = new HttpMessageInvoker(this, disposeHandler: false);
    }

    public HttpMessageInvoker Invoker { get; }

    /// <summary>Sends later requests on new connections. Those in progress go on.</summary>
    public void Renew() => Replace(_current);

    /// <summary>Closes each connection once its requests have ended. The application's handlers stay: it may use them again.</summary>
    public void Drain() => _current.Drain();

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        while (true)
        {
            var handlers = _current;
            handlers.BeginRequest();
            try
            {
                return await handlers.Invoker.SendAsync(request, cancellationToken).ConfigureAwait(false);
            }
            catch (HttpRequestException failure) when (failure.GetBaseException() is OutdatedTlsException)
            {
                Replace(handlers);
            }
            catch (ObjectDisposedException) when (handlers != _current)
            {
                // Another request has just replaced them.
            }
            finally
            {
                handlers.EndRequest();
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            _current.Invoker.Dispose();
        }

        base.Dispose(disposing);
    }

    private void Replace(Handlers outdated)
    {
        lock (_gate)
        {
            if (_current != outdated || outdated.IsFinal)
            {
                return;
            }

            try
            {
                _current = CreateHandlers();
                outdated.Drain();
            }
            catch (InvalidOperationException failure)
            {
                outdated.IsFinal = true; // The application's handler can be used only once, so it stays.
                _tls.OnFailure?.Invoke(failure);
            }
        }
    }

    private Handlers CreateHandlers()
    {
        var tls = _tls.Current;
        var sockets = _create(tls);
        var connect = sockets.ConnectCallback!;
        Handlers? handlers = null;
        if (_tls.CanChange)
        {
            sockets.ConnectCallback = (context, cancellationToken) => handlers!.IsFinal || ReferenceEquals(_tls.Refresh(), tls)
                ? connect(context, cancellationToken)
                : ValueTask.FromException<Stream>(new OutdatedTlsException());
        }

        return handlers = new Handlers(sockets, new HttpMessageInvoker(_wrap(tls, sockets)));
    }

    private sealed class Handlers(SocketsHttpHandler sockets, HttpMessageInvoker invoker)
    {
        private int _users = 1; // The requests that wait for a response, and the pool until it drains them.
        private int _isDraining;

        public HttpMessageInvoker Invoker => invoker;

        public bool IsFinal { get; set; }

        public void BeginRequest() => Interlocked.Increment(ref _users);

        public void EndRequest()
        {
            if (Interlocked.Decrement(ref _users) == 0)
            {
                sockets.Dispose();
            }
        }

        /// <summary>A disposed handler sends no keepalive pings, which are what ends the wait for a frozen member.</summary>
        public void Drain()
        {
            if (Interlocked.Exchange(ref _isDraining, 1) == 0)
            {
                EndRequest();
            }
        }
    }

    private sealed class OutdatedTlsException() : IOException("The certificates have changed.");
}
