using System.Collections.Concurrent;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Client.V3.Watching;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.V3.Connections;

/// <summary>The connections to one endpoint, from their first use until the client leaves them. Calls and streams share them.</summary>
internal sealed class EndpointChannel : IProbedConnection, IDisposable
{
    private readonly FailoverInvoker _invoker;
    private readonly string _address;
    private readonly ConcurrentDictionary<string, Uri> _methodUrls = new();
    private readonly Lazy<ConnectionPool> _http;
    private readonly Lazy<GrpcChannel> _channel;
    private int _isFailing;

    public EndpointChannel(Uri endpoint, FailoverInvoker invoker)
    {
        var options = invoker.Options;
        if (endpoint is not { IsAbsoluteUri: true, Scheme: "http" or "https" or "unix" or "unixs" })
        {
#pragma warning disable CA2208 // It is the parameter of the client's constructor.
            throw new ArgumentException(
                $"The endpoint {NameOf(endpoint)} must start with http://, https://, unix:// or unixs://.", nameof(options));
#pragma warning restore CA2208
        }

        _invoker = invoker;
        _address = EndpointHandler.AddressOf(endpoint);
        Endpoint = endpoint;
        BytesMax = (options.RequestBytesMax, options.ResponseBytesMax);
        Monitor = new HealthMonitor(this, invoker.Timing);
        Watches = new WatchStreams(this, invoker);
        _http = new(() => EndpointHandler.Create(endpoint, options, invoker.Certificates));
        _channel = new(() => GrpcChannel.ForAddress(
            _address,
            new GrpcChannelOptions
            {
                HttpHandler = _http.Value,
                MaxSendMessageSize = BytesMax.Request,
                MaxReceiveMessageSize = BytesMax.Response,
            }));
    }

    public Uri Endpoint { get; }

    /// <summary>The limits of a message; null for none.</summary>
    public (int? Request, int? Response) BytesMax { get; }

    public HealthMonitor Monitor { get; }

    public WatchStreams Watches { get; }

    public string Name => NameOf(Endpoint);

    public HttpMessageInvoker Http => _http.Value.Invoker;

    public CallInvoker Streams => _channel.Value.CreateCallInvoker();

    /// <summary>Returns the URL of a method. No two services have a method of the same name.</summary>
    public Uri UrlOf(string service, string name) =>
        _methodUrls.GetOrAdd(name, static (name, at) => new Uri($"{at._address}/{at.service}/{name}"), (_address, service));

    /// <summary>Returns an endpoint as text, without a password that the URL may hold.</summary>
    public static string NameOf(Uri url) =>
        url is { IsAbsoluteUri: true, UserInfo.Length: > 0 } ? $"{url.Scheme}://{url.Authority}" : url.OriginalString;

    /// <summary>Records the outcome of an attempt, and returns whether it differs from the previous one.</summary>
    public bool Record(bool isFailing)
    {
        var state = isFailing ? 1 : 0;
        return Volatile.Read(ref _isFailing) != state && Interlocked.Exchange(ref _isFailing, state) != state;
    }

    public Task<bool> ProbeAsync(bool isCallWaiting, CancellationToken cancellationToken) =>
        _invoker.Probe.SendAsync(this, cancellationToken);

    public (IProbedConnection Connection, bool IsNew) FindAlternative(int round) => _invoker.Endpoints.FindAlternative(this, round);

    public void LeaveFor(IProbedConnection alternative) => _invoker.Leave(this, (EndpointChannel)alternative);

    /// <summary>Closes the connections once their calls have ended.</summary>
    public void Close()
    {
        Monitor.Stop();
        if (_http.IsValueCreated)
        {
            _http.Value.Drain();
        }
    }

    public void Dispose()
    {
        Monitor.Stop();
        if (_channel.IsValueCreated)
        {
            _channel.Value.Dispose();
        }

        if (_http.IsValueCreated)
        {
            _http.Value.Dispose();
        }
    }
}
