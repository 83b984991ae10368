using System.Net;
using System.Net.Sockets;
using Netcd.Host.Tls;

namespace Netcd.Host.Ports;

/// <summary>All listening sockets of a server. They open before the member starts, so an early client waits in the backlog.</summary>
/// <param name="listen">Opens a listening socket.</param>
public sealed class ListenPorts(Func<EndPoint, Socket> listen) : IDisposable
{
    private readonly List<ListenPort> _ports = [];
    private readonly Dictionary<PortKind, string> _settings = [];

    public IReadOnlyList<ListenPort> this[PortKind kind] => _ports.FindAll(port => port.Kind == kind);

    /// <summary>Listens on every URL, or on none if one fails. URLs that resolve to one address share a socket.</summary>
    /// <param name="kind">The kind of traffic that they serve.</param>
    /// <param name="urls">The URLs.</param>
    /// <param name="setting">The flag or option that lists them, for error messages.</param>
    /// <param name="tls">The certificates; may be null if no URL is secure.</param>
    /// <exception cref="ListenException">An address cannot be used. The message says why and what to do.</exception>
    public void Open(PortKind kind, IEnumerable<HostUrl> urls, string setting, ITlsSource? tls)
    {
        var before = _ports.Count;
        _settings[kind] = setting;
        try
        {
            foreach (var group in ListenAddress.Group(urls, setting))
            {
                _ports.Add(new ListenPort(kind, [.. group], Listen(group.Key, group.First(), setting), tls));
            }
        }
        catch
        {
            _ports[before..].ForEach(static port => port.Socket.Dispose());
            _ports.RemoveRange(before, _ports.Count - before);
            throw;
        }
    }

    /// <summary>Closes the ports of one kind, so that clients are refused at once.</summary>
    public void Close(PortKind kind)
    {
        foreach (var port in this[kind])
        {
            port.Socket.Dispose();
            _ports.Remove(port);
        }
    }

    /// <summary>Listens again at the ports of one kind, after a server has closed their sockets.</summary>
    /// <exception cref="ListenException">Another process has taken an address meanwhile.</exception>
    public void Reopen(PortKind kind)
    {
        var closed = this[kind];
        Close(kind);
        _ports.AddRange([.. closed.Select(port => port with { Socket = Listen(port.EndPoint, port.Urls[0], _settings[kind]) })]);
    }

    public void Dispose() => _ports.ForEach(static port => port.Socket.Dispose());

    private Socket Listen(EndPoint endPoint, HostUrl url, string setting)
    {
        try
        {
            return listen(endPoint);
        }
        catch (SocketException failure)
        {
            var conflict = failure.SocketErrorCode == SocketError.AddressAlreadyInUse
                ? _ports.Find(other => ListenAddress.Overlap(other.EndPoint, endPoint))
                : null;
            throw conflict is null
                ? ListenException.CannotBind(endPoint, failure, setting)
                : ListenException.ConflictsWithOwnUrl(endPoint, url, setting, conflict.Urls[0]);
        }
    }
}
