using Netcd.Disk.Objects;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;

namespace Netcd.Disk.Tests.Objects;

public sealed class ObjectStoreTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Objects_are_created_once_listed_in_order_and_deleted(bool isS3)
    {
        using var s3 = new S3Mock { IsFaulty = true, Region = "eu-west-1" };
        using var store = Open(isS3 ? $"s3://{S3Mock.Bucket}/a b&c/" : _directory.Child("new/backup"), s3.Variables);
        string[] names = [.. Enumerable.Range(0, 8).Select(static number => $"log/chain/{number}")];
        Assert.Empty(store.List("log/", after: ""));
        foreach (var name in names.Reverse().Append("logs/other"))
        {
            store.TryCreate(name, new[] { (byte)name[^1] });
        }

        Assert.False(store.TryCreate(names[0], "other"u8.ToArray()));
        Assert.Equal("0"u8.ToArray(), store.Read(names[0]));
        Assert.Equal(names, store.List("log/", after: ""));
        store.Delete(names[7]);
        store.Delete(names[7]);
        Assert.Null(store.Read(names[7]));
        Assert.Equal(names[3..7], store.List("log/chain/", after: names[2]));
    }

    [Fact]
    public void A_signature_equals_the_example_in_the_documentation_of_S3()
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, "https://examplebucket.s3.amazonaws.com/?max-keys=2&prefix=J");

        new AwsCredentials("AKIAIOSFODNN7EXAMPLE", "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", Token: null)
            .Sign(request, body: [], "us-east-1", new DateTimeOffset(2013, 5, 24, 0, 0, 0, TimeSpan.Zero));

        Assert.EndsWith(
            "Signature=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7",
            request.Headers.NonValidated["Authorization"].ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("profile")]
    [InlineData("container")]
    [InlineData("web")]
    public void Credentials_come_from_a_profile_or_a_role(string source)
    {
        using var s3 = new S3Mock();
        var (variables, file) = (s3.Variables, _directory.Child("file"));
        variables.Remove("AWS_ACCESS_KEY_ID");
        File.WriteAllText(file, source != "profile" ? "test-identity\n" : "\ufeff[default]\r\naws_access_key_id=other\r\n[backup]\r\n"
            + $"AWS_ACCESS_KEY_ID = {S3Mock.KeyId}\r\naws_secret_access_key = test-secret\r\naws_session_token = profile\r\n");
        var (fileVariable, name, value) = source switch
        {
            "profile" => ("AWS_SHARED_CREDENTIALS_FILE", "AWS_PROFILE", "backup"),
            "container" => ("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", "AWS_CONTAINER_CREDENTIALS_FULL_URI", $"{s3.Url}/role"),
            _ => ("AWS_WEB_IDENTITY_TOKEN_FILE", "AWS_ROLE_ARN", "arn:aws:iam::1:role/test"),
        };
        (variables[fileVariable], variables[name]) = (file, value);
        using var store = Open($"s3://{S3Mock.Bucket}", variables);

        Assert.True(store.TryCreate("a", "1"u8.ToArray()));
        Assert.Equal(source, s3.LastToken);
    }

    [Theory]
    [InlineData("other", S3Mock.KeyId, "404 NoSuchBucket")]
    [InlineData(S3Mock.Bucket, "wrong", "403 InvalidAccessKeyId")]
    [InlineData(S3Mock.Bucket, "", "There are no credentials")]
    public void A_refusal_is_not_taken_for_a_missing_object(string bucket, string keyId, string message)
    {
        using var s3 = new S3Mock();
        using var store = Open($"s3://{bucket}", new(s3.Variables) { ["AWS_ACCESS_KEY_ID"] = keyId });

        Assert.Contains(message, Assert.Throws<IOException>(() => store.Read("a")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("gs://bucket")]
    [InlineData("s3://")]
    [InlineData("s3://user:secret@bucket")]
    [InlineData("s3://bucket/a?region=b")]
    [InlineData("s3://bucket/../other")]
    [InlineData("/var/backup\r")]
    public void An_invalid_url_is_refused(string url) => Assert.NotNull(ObjectStores.FindProblem(url));

    private static IObjectStore Open(string url, Dictionary<string, string> variables) =>
        ObjectStores.Open(url, name => variables.GetValueOrDefault(name, ""));
}
