using Netcd.Client;
using Netcd.GoText;

namespace Netcd.Ctl.Connections;

/// <summary>Prints each request as a curl command before it is sent, without the password.</summary>
internal sealed class CurlPrinter(HttpMessageHandler next, TextWriter output) : DelegatingHandler(next)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Options.TryGetValue(NetcdClientOptions.HealthCheck, out _))
        {
            return await base.SendAsync(request, cancellationToken);
        }

        var body = request.Content is { } content
            ? $" -d {GoQuote.Quote(await content.ReadAsByteArrayAsync(cancellationToken))}"
            : "";
        var isFile = request.Options.TryGetValue(NetcdClientOptions.SocketFile, out var file);
        var url = isFile ? $"http://{request.Headers.Host}{request.RequestUri?.PathAndQuery}" : request.RequestUri?.OriginalString;
        lock (output) // Requests may run concurrently.
        {
            output.WriteLine($"cURL Command: curl{(isFile ? $" --unix-socket {file}" : "")} -X {request.Method} {url}{body}");
            output.Flush();
        }

        return await base.SendAsync(request, cancellationToken);
    }
}
