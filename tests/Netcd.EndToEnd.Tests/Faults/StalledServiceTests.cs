using System.Net;
using System.Net.Sockets;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Faults;

/// <summary>
/// Finds a library that blocks a socket thread. The member has only one, and the library's service stalls in the middle of each response.
/// Add a row for each library that uses the network.
/// </summary>
public sealed class StalledServiceTests : IDisposable
{
    private const string Backup = $"--backup-url s3://{S3Mock.Bucket}";
    private const string AzureBackup = "--backup-url azblob://backups";
    private const string Tracing = "--enable-distributed-tracing --distributed-tracing-sampling-rate 1000000";
    private const int Requests = 20;

    private readonly TemporaryDirectory _directory = new();
    private readonly S3Mock _s3 = new();
    private readonly EntraMock _entra = new();
    private readonly TcpListener _service = new(IPAddress.Loopback, FreePorts.Take());

    public void Dispose()
    {
        _service.Dispose();
        _s3.Dispose();
        _entra.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData(Backup, "AWS_ENDPOINT_URL_STS")]
    [InlineData(Backup, "AWS_ENDPOINT_URL_S3")]
    [InlineData(AzureBackup, "IDENTITY_ENDPOINT")]
    [InlineData(AzureBackup, "AZURE_STORAGE_SERVICE_ENDPOINT")]
    [InlineData("--enable-metrics-export", "OTEL_EXPORTER_OTLP_ENDPOINT")]
    [InlineData(Tracing, "OTEL_EXPORTER_OTLP_ENDPOINT")]
    public async Task A_member_serves_while_a_library_waits_for_its_service(string flags, string endpointVariable)
    {
        _service.Start();
        var variables = Variables();
        variables[endpointVariable] = $"http://{_service.LocalEndpoint}";
        if (endpointVariable == "AZURE_STORAGE_SERVICE_ENDPOINT")
        {
            variables["AZURE_STORAGE_SAS_TOKEN"] = "sig=test"; // An identity needs https.
        }

        var options = new ServerOptions { DataDir = _directory.Child("data") };
        using (var first = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            await first.StopAsync(); // An empty member would wait for its backup.
        }

        using var server = await ServerProcess.StartAsync(
            TestServers.Netcd, options with { Extra = flags.Split(' '), Environment = variables });
        await PutAsync(server); // Something to export.

        using var stalled = await _service.AcceptSocketAsync().WaitAsync(Poll.Deadline);
        await stalled.ReceiveAsync(new byte[1]);
        await PutAsync(server); // Meanwhile the library begins to wait, so that the response wakes a socket thread.
        await stalled.SendAsync("HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n<"u8.ToArray());

        for (var i = 0; i < Requests; i++)
        {
            await PutAsync(server);
        }
    }

    private static async Task PutAsync(ServerProcess server)
    {
        var response = await server.SendAsync(RawRequest.WithForm("PUT", "/v2/keys/a", "value=1")).WaitAsync(Poll.Deadline);
        Assert.Contains("\"action\":\"set\"", response.Body, StringComparison.Ordinal);
    }

    private Dictionary<string, string> Variables()
    {
        File.WriteAllText(_directory.Child("token"), "test-identity");
        return new(_s3.Variables.Union(_entra.Variables))
        {
            ["DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT"] = "1",
            ["DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS"] = "1", // Not even this may reach a library's sockets.
            ["HOME"] = _directory.Path,
            ["AWS_ACCESS_KEY_ID"] = "",
            ["AWS_SECRET_ACCESS_KEY"] = "",
            ["AWS_WEB_IDENTITY_TOKEN_FILE"] = _directory.Child("token"),
            ["AWS_ROLE_ARN"] = "arn:aws:iam::123456789012:role/test",
            ["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf",
            ["OTEL_METRIC_EXPORT_INTERVAL"] = "100",
            ["OTEL_BSP_SCHEDULE_DELAY"] = "100",
        };
    }
}
