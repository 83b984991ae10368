namespace Netcd.Client.V3.Tests;

/// <summary>Sees each response of one method, and drops it if <paramref name="drops"/> returns true.</summary>
internal sealed class InterceptingHandler(HttpMessageHandler next, string method, Func<bool> drops) : DelegatingHandler(next)
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var response = await base.SendAsync(request, cancellationToken);
        if (!request.RequestUri!.AbsolutePath.EndsWith(method, StringComparison.Ordinal) || !drops())
        {
            return response;
        }

        response.Dispose();
        throw new HttpRequestException("The response was lost.", new IOException("Connection reset by peer"));
    }
}
