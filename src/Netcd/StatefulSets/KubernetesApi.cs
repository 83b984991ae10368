using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Netcd.Server.Startup.Pods;
using Netcd.SharedSource.X509;

namespace Netcd.StatefulSets;

/// <summary>Reads a StatefulSet from the API server, with the pod's service account. Thread-safe.</summary>
/// <param name="set">The name of the StatefulSet.</param>
/// <param name="server">The API server's <c>host:port</c>; null outside Kubernetes.</param>
/// <param name="account">The folder with the service account's token, CA and namespace. It is read at each request: tokens expire.</param>
internal sealed class KubernetesApi(string set, string? server, string account) : IStatefulSetApi
{
    private const int ResponseBytesMax = 64 * 1024 * 1024;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    public static KubernetesApi InPod(string set)
    {
        var host = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST");
        var port = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_PORT") ?? "443";
        var server = string.IsNullOrEmpty(host) ? null
            : host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}"
            : $"{host}:{port}";
        return new KubernetesApi(set, server, "/var/run/secrets/kubernetes.io/serviceaccount");
    }

    public async Task<ApiResult<int>> ReadReplicasAsync(CancellationToken cancellationToken)
    {
        var ((start, replicas), failure) = await ReadSpecAsync(
            static spec => (FirstOrdinalIn(spec), spec.GetProperty("replicas").GetInt32()), cancellationToken);
        return start > 0
            ? new ApiFailure($"the StatefulSet {set} sets spec.ordinals.start; its pods must count from 0", IsTransient: false)
            : new ApiResult<int>(replicas, failure);
    }

    public async Task<ApiResult<IReadOnlyDictionary<int, VolumeClaim>>> ListClaimsAsync(CancellationToken cancellationToken)
    {
        // By name and not by label: claims that another chart has left have other labels.
        var (templates, noTemplates) = await ReadSpecAsync(spec => ClaimsIn(spec, "volumeClaimTemplates"), cancellationToken);
        if (noTemplates is not null)
        {
            return noTemplates;
        }

        var (all, noList) = await GetAsync("api/v1", "persistentvolumeclaims", list => ClaimsIn(list, "items"), cancellationToken);
        if (noList is not null)
        {
            return noList;
        }

        // Of a pod's claims, one that may hold data counts.
        var claims = new Dictionary<int, VolumeClaim>();
        foreach (var (template, claim) in templates.SelectMany(_ => all, (template, claim) => (template, claim)))
        {
            if (StatefulSetPod.OrdinalAfter($"{template.Name}-{set}-", claim.Name) is { } ordinal
                && claims.GetValueOrDefault(ordinal) is not { IsBlank: false })
            {
                claims[ordinal] = claim;
            }
        }

        return new(claims, Failure: null);
    }

    private static int FirstOrdinalIn(JsonElement spec) =>
        spec.TryGetProperty("ordinals", out var ordinals) && ordinals.TryGetProperty("start", out var start) ? start.GetInt32() : 0;

    private static VolumeClaim[] ClaimsIn(JsonElement parent, string list) =>
        parent.TryGetProperty(list, out var items) && items.ValueKind == JsonValueKind.Array
            ? [.. items.EnumerateArray().Select(VolumeClaim.Read)]
            : [];

    private Task<ApiResult<T>> ReadSpecAsync<T>(Func<JsonElement, T> read, CancellationToken cancellationToken) => GetAsync(
        "apis/apps/v1", $"statefulsets/{Uri.EscapeDataString(set)}", json => read(json.GetProperty("spec")), cancellationToken);

    private async Task<ApiResult<T>> GetAsync<T>(
        string group, string resource, Func<JsonElement, T> read, CancellationToken cancellationToken)
    {
        if (server is null || !Directory.Exists(account))
        {
            return new ApiFailure(
                $"KUBERNETES_SERVICE_HOST or {account} is missing: run it in a pod with a service account token", IsTransient: false);
        }

        try
        {
            using var http = CreateClient();
            var url = $"https://{server}/{group}/namespaces/{Read("namespace")}/{resource}";
            using var request = new HttpRequestMessage(HttpMethod.Get, url);
            request.Headers.Authorization = new("Bearer", Read("token"));
            request.Headers.TryAddWithoutValidation("Accept", "application/json");
            using var response = await http.SendAsync(request, cancellationToken);
            if (!response.IsSuccessStatusCode)
            {
                var advice = response.StatusCode == HttpStatusCode.Forbidden
                    ? ": let the service account get its StatefulSet, and list persistentvolumeclaims"
                    : "";
                return new ApiFailure(
                    $"the Kubernetes API returned {(int)response.StatusCode} for {resource}{advice}",
                    IsTransient: response.StatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError);
            }

            using var json = JsonDocument.Parse(await response.Content.ReadAsByteArrayAsync(cancellationToken));
            return new(read(json.RootElement), Failure: null);
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested && failure
            is HttpRequestException or OperationCanceledException or UnauthorizedAccessException or CryptographicException or JsonException
            or KeyNotFoundException or InvalidOperationException or FormatException or IOException)
        {
            var reason = failure is OperationCanceledException ? "no response in time" : failure.GetBaseException().Message;
            return new ApiFailure($"cannot read {resource} from the Kubernetes API at {server}: {reason}", IsTransient: true);
        }
    }

    private HttpClient CreateClient()
    {
        var authorities = new X509Certificate2Collection();
        authorities.ImportFromPem(Read("ca.crt"));
        var tls = TrustedCas.OfServers(authorities).CreateClientOptions(own: null);
        var handler = new SocketsHttpHandler { UseProxy = false, AllowAutoRedirect = false, SslOptions = tls };
        return new HttpClient(handler) { Timeout = Timeout, MaxResponseContentBufferSize = ResponseBytesMax };
    }

    private string Read(string file) => File.ReadAllText(Path.Combine(account, file)).Trim();
}
