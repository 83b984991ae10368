using System.Net;
using Netcd.LoadTest.Http;

namespace Netcd.LoadTest.Clients;

/// <summary>Writes v2 keys.</summary>
internal sealed class V2PutClient(IPEndPoint server, V2RequestTemplate template) : IPutClient
{
    private readonly BlockingHttpClient _client = new(server);

    public bool TryPut(int key)
    {
        try
        {
            return _client.Send(template.For(key)) / 100 == 2;
        }
        catch (IOException)
        {
            return false;
        }
    }

    public void Dispose() => _client.Dispose();
}
