using System.Net;
using System.Net.Sockets;
using Netcd.Configuration;
using Netcd.Http.Accepting;
using Netcd.Tls;

namespace Netcd.Hosting;

/// <summary>One listening port: the URLs that lead to it, its socket, and the certificates that it shows.</summary>
/// <param name="Urls">One, or several that mean the same place; they tell whether it speaks http, https or both.</param>
/// <param name="Socket">Listens already; owned by the server that accepts on it.</param>
/// <param name="Tls">The certificates for https.</param>
internal sealed record ListenPort(IReadOnlyList<HostUrl> Urls, Socket Socket, TlsFiles Tls)
{
    public bool SpeaksHttp => Urls.Any(url => !url.IsSecure);

    public bool SpeaksHttps => Urls.Any(url => url.IsSecure);

    /// <summary>Where it is, with the port that the system chose if the URL says 0.</summary>
    public EndPoint EndPoint { get; } = Socket.LocalEndPoint
        ?? throw new ArgumentException("The socket is not bound.", nameof(Socket));

    /// <summary>Listens on every URL, or on none if one of them fails.</summary>
    /// <param name="urls">Several may mean one place: it is listened on once.</param>
    /// <param name="flag">The flag that lists them, as the user set it.</param>
    /// <param name="tls">For those with https.</param>
    /// <param name="others">The ports that this server has already: a message names one that is in the way.</param>
    /// <exception cref="ListenException">An address cannot be used; the message says why and what to do.</exception>
    public static IReadOnlyList<ListenPort> OpenAll(
        IEnumerable<HostUrl> urls, string flag, TlsFiles tls, IEnumerable<ListenPort> others)
    {
        var opened = new List<ListenPort>();
        try
        {
            foreach (var same in ListenAddress.Group(urls, flag))
            {
                opened.Add(new ListenPort([.. same], Open(same.Key, same.First(), flag, others.Concat(opened)), tls));
            }

            return opened;
        }
        catch
        {
            opened.ForEach(port => port.Socket.Dispose());
            throw;
        }
    }

    private static Socket Open(EndPoint endPoint, HostUrl url, string flag, IEnumerable<ListenPort> others)
    {
        try
        {
            return ListenSocket.Open(endPoint);
        }
        catch (SocketException failure)
        {
            var inTheWay = failure.SocketErrorCode == SocketError.AddressAlreadyInUse
                ? others.FirstOrDefault(other => ListenAddress.Overlap(other.EndPoint, endPoint))
                : null;
            throw inTheWay is null
                ? ListenException.CannotBind(endPoint, failure, flag)
                : ListenException.TakenByItself(endPoint, url, flag, inTheWay.Urls[0]);
        }
    }
}
