using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Disk.Objects;
using Netcd.S3;
using Netcd.TestKit.Network;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Ctl.Tests.Archive;

[Trait("Tier", "Integration")]
public sealed class ObjectStoreTests : IDisposable
{
    /// <summary>The SHA-1 of <c>test</c>, which names the cached token of that session.</summary>
    private const string SsoSessionHash = "a94a8fe5ccb19ba61c4c0873d391e987982fbbd3";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Objects_are_created_once_listed_in_order_and_deleted(bool isS3)
    {
        using var s3 = new S3Mock { FaultyMethods = ["GET", "PUT", "DELETE"], Region = "eu-west-1" };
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
    public void What_a_killed_writer_has_left_goes_with_the_last_object_of_its_folder()
    {
        using var store = Open(_directory.Path, new Dictionary<string, string>());
        store.TryCreate("log/1", "one"u8.ToArray());
        var left = _directory.Child("log/2.0123456789abcdef.netcd-part");
        File.WriteAllText(left, "two");
        File.SetLastWriteTimeUtc(left, DateTime.UnixEpoch);

        store.Delete("log/1");

        Assert.False(Directory.Exists(_directory.Child("log")));
    }

    /// <summary>Runs the program itself: the SDK reads its process's variables, and loads some clients by name.</summary>
    [Theory]
    [InlineData("AssumeRole")]
    [InlineData("AssumeRoleWithWebIdentity")]
    [InlineData("profile")]
    [InlineData("process")]
    [InlineData("sso")]
    [InlineData("container")]
    [InlineData("instance")]
    public async Task Every_source_gives_credentials(string source)
    {
        using var s3 = new S3Mock();
        var (token, config, role) = (_directory.Child("token"), _directory.Child("config"), "arn:aws:iam::123456789012:role/test");
        var variables = new Dictionary<string, string>(s3.Variables)
        {
            ["AWS_ACCESS_KEY_ID"] = "",
            ["AWS_SECRET_ACCESS_KEY"] = "",
            ["AWS_PROFILE"] = source is "AssumeRole" or "profile" or "process" or "sso" ? source : "",
            ["AWS_CONFIG_FILE"] = config,
            ["AWS_SHARED_CREDENTIALS_FILE"] = _directory.Child("none"),
            ["AWS_EC2_METADATA_SERVICE_ENDPOINT"] = s3.Url,
            ["HOME"] = _directory.Path,
        };
        (string, string)[] added = source switch
        {
            "AssumeRoleWithWebIdentity" => [("AWS_WEB_IDENTITY_TOKEN_FILE", token), ("AWS_ROLE_ARN", role)],
            "container" => [("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", token), ("AWS_CONTAINER_CREDENTIALS_FULL_URI", $"{s3.Url}/role")],
            "instance" => [("AWS_EC2_METADATA_DISABLED", "false")],
            _ => [],
        };
        Array.ForEach(added, pair => variables[pair.Item1] = pair.Item2);
        File.WriteAllText(token, "test-identity");
        File.WriteAllText(
            _directory.Child("printed"),
            $$"""{"Version":1,"AccessKeyId":"{{S3Mock.KeyId}}","SecretAccessKey":"test-secret","SessionToken":"process"}""");
        File.WriteAllText(
            Path.Combine(Directory.CreateDirectory(_directory.Child(".aws/sso/cache")).FullName, $"{SsoSessionHash}.json"),
            $$"""{"accessToken":"test-identity","expiresAt":"2099-01-01T00:00:00Z","region":"us-east-1","startUrl":"{{s3.Url}}"}""");
        File.WriteAllText(config, "\ufeff" + $"""
            [profile AssumeRole]
            role_arn = {role}
            source_profile = source
            [profile source]
            aws_access_key_id = test-identity
            aws_secret_access_key = other
            [profile profile]
            aws_access_key_id = {S3Mock.KeyId}
            aws_secret_access_key = test-secret
            aws_session_token = profile
            [profile process]
            credential_process = /bin/cat {_directory.Child("printed")}
            [profile sso]
            sso_session = test
            sso_account_id = 123456789012
            sso_role_name = test
            [sso-session test]
            sso_region = us-east-1
            sso_start_url = {s3.Url}
            """.ReplaceLineEndings("\r\n"));

        var result = await ChildProcess.RunAsync(
            ServerProgram.Netcdctl(typeof(ObjectStoreTests).Assembly), ["archive", "list", "--backup-url", $"s3://{S3Mock.Bucket}"],
            variables);

        Assert.Contains("there is no backup at", result.Errors, StringComparison.Ordinal);
        Assert.Equal(source, s3.LastToken);
    }

    [Theory]
    [InlineData("other", "AWS_REGION", "us-east-1", "404 NoSuchBucket")]
    [InlineData(S3Mock.Bucket, "AWS_ACCESS_KEY_ID", "wrong", "403 InvalidAccessKeyId")]
    [InlineData(S3Mock.Bucket, "AWS_REGION", "eu-west-1", "Set AWS_REGION")]
    public void A_refusal_is_not_taken_for_a_missing_object(string bucket, string variable, string value, string message)
    {
        using var s3 = new S3Mock();
        using var store = Open($"s3://{bucket}", new(s3.Variables) { [variable] = value });

        Assert.Contains(message, Assert.Throws<IOException>(() => store.Read("a")).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(4, true)]
    [InlineData(60, false)]
    public async Task A_slow_upload_goes_on_and_a_stalled_one_ends(int secondsPerPiece, bool succeeds)
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var http = new HttpClient(
            new StallTimeoutHandler(new SlowServer(() => clock.Advance(TimeSpan.FromSeconds(secondsPerPiece))), clock));

        var failure = await Record.ExceptionAsync(() => http.PutAsync("http://127.0.0.1/a", new ByteArrayContent(new byte[4 << 20])));

        Assert.Equal(succeeds ? null : "no response in time", failure?.Message);
    }

    [Theory]
    [InlineData("gs://bucket")]
    [InlineData("s3://")]
    [InlineData("s3://user:secret@bucket")]
    [InlineData("s3://bucket/a?region=b")]
    [InlineData("s3://bucket/../other")]
    [InlineData("/var/backup\r")]
    [InlineData("azblob://account.blob.core.windows.net/container")]
    [InlineData("azblob://container/prefix?sig=secret")]
    [InlineData("https://account.blob.core.windows.net/container")]
    [InlineData("s3:/bucket/prod")]
    [InlineData("S3:bucket")]
    [InlineData("s3//bucket")]
    [InlineData("s3;//bucket")]
    [InlineData(@"s3:\bucket")]
    [InlineData("/home/netcd/s3:/bucket")]
    [InlineData("minio:/bucket")]
    [InlineData("arn:aws:s3:::bucket")]
    [InlineData("bucket.s3.amazonaws.com/prod")]
    [InlineData("~/backup")]
    [InlineData("$(BACKUP_URL)")]
    [InlineData("\"/var/backup\"")]
    public void An_invalid_url_is_refused(string url) => Assert.NotNull(ObjectStores.FindProblem(url));

    [Theory]
    [InlineData("s3/backup")]
    [InlineData("/mnt/s3//backup")]
    [InlineData("/var/backup/2026-03-01T12:00")]
    [InlineData(@"C:\backup")]
    [InlineData("file:///var/backup")]
    [InlineData("S3://bucket")]
    [InlineData("azblob://container/a b")]
    public void A_valid_url_is_accepted(string url) =>
        Assert.Equal((null, null), (ObjectStores.FindProblem(url), ObjectStores.FindWarning(url)));

    [Fact]
    public void A_mistyped_url_that_has_a_backup_gets_only_a_warning()
    {
        var url = _directory.Child("s3:/bucket");
        Directory.CreateDirectory(Path.Combine(url, "bases"));

        Assert.Null(ObjectStores.FindProblem(url));
        Assert.Contains($"goes to the local folder {url}", ObjectStores.FindWarning(url), StringComparison.Ordinal);
    }

    [Fact]
    public void A_store_that_is_busy_or_gone_is_told_from_one_that_refuses()
    {
        using var s3 = new S3Mock { IsBusy = true };
        using var store = Open($"s3://{S3Mock.Bucket}", s3.Variables);
        Assert.True(Assert.Throws<StoreUnavailableException>(() => store.Read("a")).HasResponded);

        s3.Dispose();
        Assert.False(Assert.Throws<StoreUnavailableException>(() => store.Read("a")).HasResponded);
    }

    [Theory]
    [InlineData(501)]
    [InlineData(400)]
    public void A_store_that_refuses_conditions_is_asked_once(int status)
    {
        var refusals = 0;
        using var s3 = new S3Mock();
        s3.Refuse = (request, _) => request.Headers["If-None-Match"] is not null && ++refusals > 0 ? (status, "NotImplemented") : null;
        using var store = Open($"s3://{S3Mock.Bucket}", s3.Variables);

        store.TryCreate("a", "1"u8.ToArray());
        store.TryCreate("b", "2"u8.ToArray());

        Assert.Equal(["a", "b"], store.List("", after: ""));
        Assert.Equal(1, refusals);
    }

    [Theory]
    [InlineData(403, "AccessDenied")]
    [InlineData(404, "NotFound")]
    [InlineData(404, "NoSuchKey")]
    public void A_missing_object_may_have_any_status(int status, string code)
    {
        using var s3 = new S3Mock { Refuse = (request, _) => request.Url!.Segments[^1] == "a" ? (status, code) : null };
        using var store = Open($"s3://{S3Mock.Bucket}", s3.Variables);
        store.TryCreate("ab", "1"u8.ToArray());

        Assert.Null(store.Read("a"));
        store.Delete("a");
    }

    [Theory]
    [InlineData("InvalidObjectState", typeof(ColdObjectException))]
    [InlineData("AccessDenied", typeof(IOException))]
    public void An_object_that_cannot_be_read_is_not_missing(string code, Type failure)
    {
        using var s3 = new S3Mock { Refuse = (_, exists) => exists ? (403, code) : null };
        using var store = Open($"s3://{S3Mock.Bucket}", s3.Variables);
        store.TryCreate("a", "1"u8.ToArray());

        Assert.Throws(failure, () => store.Read("a"));
    }

    /// <summary>The program's proxy stands in for the object store, so no name is resolved.</summary>
    [Theory]
    [InlineData("PathStyleDomainForbidden", "", true)]
    [InlineData("AccessDenied", "virtual", true)]
    [InlineData("AccessDenied", "", false)]
    public async Task The_bucket_is_in_the_host_name_if_the_store_or_the_user_asks(string refusal, string style, bool isUsed)
    {
        using var s3 = new S3Mock();
        var port = FreePorts.Take();
        using var proxy = new TcpListener(IPAddress.Loopback, port);
        proxy.Start();
        var running = ChildProcess.RunAsync(
            ServerProgram.Netcdctl(typeof(ObjectStoreTests).Assembly), ["archive", "list", "--backup-url", $"s3://{S3Mock.Bucket}"],
            new Dictionary<string, string>(s3.Variables)
            {
                ["AWS_ENDPOINT_URL_S3"] = $"http://localhost:{port}",
                ["AWS_S3_ADDRESSING_STYLE"] = style,
                ["http_proxy"] = $"http://127.0.0.1:{port}",
            });
        while (proxy.AcceptTcpClientAsync() is var accepting && await Task.WhenAny(accepting, running) == accepting)
        {
            using var connection = await accepting;
            using var reader = new StreamReader(connection.GetStream());
            var isVirtualHosted = (await reader.ReadLineAsync())!.StartsWith($"GET http://{S3Mock.Bucket}.", StringComparison.Ordinal);
            while (await reader.ReadLineAsync() is { Length: > 0 })
            {
                // The headers.
            }

            var body = isVirtualHosted ? "<Result><IsTruncated>false</IsTruncated></Result>" : $"<Error><Code>{refusal}</Code></Error>";
            await connection.GetStream().WriteAsync(Encoding.ASCII.GetBytes(
                $"HTTP/1.1 {(isVirtualHosted ? 200 : 403)} \r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}"));
        }

        Assert.Contains(isUsed ? "there is no backup at" : "403 AccessDenied", (await running).Errors, StringComparison.Ordinal);
    }

    private static IObjectStore Open(string url, Dictionary<string, string> variables) =>
        ObjectStores.Open(url, bucket => new S3ObjectStore(bucket, name => variables.GetValueOrDefault(name, "")));

    private sealed class SlowServer(Action onPiece) : HttpMessageHandler
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            await request.Content!.CopyToAsync(new Sink(onPiece), cancellationToken);
            return new HttpResponseMessage();
        }
    }

    private sealed class Sink(Action onPiece) : MemoryStream
    {
        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            onPiece();
            return ValueTask.CompletedTask;
        }
    }
}
