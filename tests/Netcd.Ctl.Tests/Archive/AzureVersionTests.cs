using System.Globalization;
using System.Net;
using System.Text;
using Netcd.AzureBlobs;
using Netcd.Disk.Objects;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Archive;

/// <summary>Tests an emptied container with versioning. Azurite has no versions, so a stand-in lists them, one on each page.</summary>
public sealed class AzureVersionTests
{
    private static readonly (string Name, string Content)[] Versions =
        [("prod/log/1", "one"), ("prod/log/1", "forged"), ("prod/log/10", "ten"), ("prod/log/2", "two"), ("prod/log/2", "forged")];

    [Fact]
    public async Task The_first_version_of_each_deleted_blob_is_read()
    {
        var url = $"http://127.0.0.1:{FreePorts.Take()}";
        using var listener = new HttpListener();
        listener.Prefixes.Add($"{url}/");
        listener.Start();
        var serving = Task.Factory.StartNew(
            () => Serve(listener), CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var variables = new Dictionary<string, string>
        {
            ["AZURE_STORAGE_SERVICE_ENDPOINT"] = $"{url}/account",
            ["AZURE_STORAGE_SAS_TOKEN"] = "sv=2024-05-04&sig=test",
        };
        var container = new BucketUrl(IsAzure: true, "backups", "prod/");
        using var current = new AzureObjectStore(container, name => variables.GetValueOrDefault(name, ""));
        using var versions = new AzureObjectStore(container with { IncludesDeleted = true }, name => variables.GetValueOrDefault(name, ""));

        Assert.Empty(current.List("log/", after: ""));
        Assert.Equal(["log/1", "log/10", "log/2"], versions.List("log/", after: ""));
        Assert.Equal(["log/2"], versions.List("log/", after: "log/10"));
        Assert.Equal("one"u8.ToArray(), versions.Read("log/1"));
        Assert.Equal("two"u8.ToArray(), versions.Read("log/2"));
        Assert.Null(versions.Read("log/"));

        listener.Close();
        await serving;
    }

    private static void Serve(HttpListener listener)
    {
        try
        {
            while (true)
            {
                var context = listener.GetContext();
                var query = context.Request.QueryString;
                var body = query["versionid"] is { } id ? Versions[int.Parse(id, CultureInfo.InvariantCulture)].Content
                    : "versions".Equals(query["include"], StringComparison.OrdinalIgnoreCase)
                        ? List(query["prefix"] ?? "", query["marker"] ?? "0")
                    : "<EnumerationResults><Blobs/><NextMarker/></EnumerationResults>";
                context.Response.ContentType = "application/xml";
                context.Response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
            }
        }
        catch (Exception ended) when (ended is HttpListenerException or InvalidOperationException)
        {
            // The test has ended.
        }
    }

    private static string List(string prefix, string marker)
    {
        var found = Versions.Index().Skip(int.Parse(marker, CultureInfo.InvariantCulture))
            .Where(version => version.Item.Name.StartsWith(prefix, StringComparison.Ordinal)).ToList();
        var blobs = found.Take(1).Select(static version => $"<Blob><Name>{version.Item.Name}</Name><VersionId>{version.Index}</VersionId>"
            + $"<Properties><Content-Length>{version.Item.Content.Length}</Content-Length></Properties></Blob>");
        var next = found is [_, var second, ..] ? $"{second.Index}" : "";
        return $"<EnumerationResults><Blobs>{string.Concat(blobs)}</Blobs><NextMarker>{next}</NextMarker></EnumerationResults>";
    }
}
