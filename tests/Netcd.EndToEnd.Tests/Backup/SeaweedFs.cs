using Netcd.EndToEnd.Tests.Documents;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Backup;

/// <summary>An S3 server. It has fixed ports, so it needs an <see cref="OwnNetwork"/>, from which no real account can be reached.</summary>
internal static class SeaweedFs
{
    public const string Url = "http://127.0.0.1:8333";

    /// <summary>The variables that lead netcd and netcdctl to an endpoint on this machine.</summary>
    public static Dictionary<string, string> VariablesFor(string endpoint) => new()
    {
        ["AWS_ENDPOINT_URL_S3"] = endpoint,
        ["AWS_REGION"] = "us-east-1",
        ["AWS_ACCESS_KEY_ID"] = "test",
        ["AWS_SECRET_ACCESS_KEY"] = "test-secret",
        ["AWS_SESSION_TOKEN"] = "",
        ["AWS_EC2_METADATA_DISABLED"] = "true",
        ["no_proxy"] = "127.0.0.1",
    };

    /// <summary>Starts the program that WEED names, or the one that <c>eng/check.sh</c> has installed.</summary>
    public static ChildProcess Start(string folder)
    {
        var weed = Environment.GetEnvironmentVariable("WEED") ?? $"{DocPage.Repository}/artifacts/seaweedfs/bin/weed";
        Assert.True(File.Exists(weed), $"There is no {weed}: install conda-forge's seaweedfs.");
        File.WriteAllText($"{folder}/s3.json", """
            {"identities":[{"name":"test","credentials":[{"accessKey":"test","secretKey":"test-secret"}],
                "actions":["Admin","Read","Write"]}]}
            """);
        string[] flags = ["-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.volumeSizeLimitMB=64", "-s3", "-s3.config=s3.json"];
        return ChildProcess.Start(Installed.Find("env"), ["-i", "-C", folder, weed, "server", "-dir=.", .. flags], VariablesFor(Url));
    }

    public static Task CreateBucketAsync(string name) => Retry.UntilAsync("the bucket exists", async () => (await ChildProcess.RunAsync(
        Installed.Find("curl"), ["-fsS", "-XPUT", "--aws-sigv4", "aws:amz:us-east-1:s3", "-u", "test:test-secret", $"{Url}/{name}"],
        VariablesFor(Url))).Status == 0);
}
