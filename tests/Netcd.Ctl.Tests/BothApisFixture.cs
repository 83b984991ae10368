using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests;

/// <summary>A shared fixture: a netcd with both APIs, and an etcd 3.5 without v2, as etcd 3.6 is. Each test uses its own keys.</summary>
public sealed class BothApisFixture : IAsyncLifetime
{
    private readonly TemporaryDirectory _directory = new();

    internal TestMember Netcd { get; private set; } = null!;

    internal TestMember Etcd { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Netcd = await TestMember.StartNetcdAsync(_directory.Child("netcd"));
        Etcd = await TestMember.StartAsync(ServerProgram.Etcd35 with { Arguments = [] }, _directory.Child("etcd"));
    }

    public ValueTask DisposeAsync()
    {
        Netcd?.Dispose();
        Etcd?.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>A running member, with a client for each API.</summary>
    internal sealed class TestMember(ServerProcess server) : IDisposable
    {
        public ServerProcess Server => server;

        public string Url => server.Options.ClientUrl;

        public NetcdClient V2 { get; } = new(new Uri(server.Options.ClientUrl));

        public NetcdV3Client V3 { get; } =
            new(new NetcdV3ClientOptions { Endpoints = [new Uri(server.Options.ClientUrl)], RequestTimeout = Poll.Deadline });

        public static Task<TestMember> StartNetcdAsync(string directory, params string[] flags) =>
            StartAsync(ServerProgram.Netcd(typeof(TestMember).Assembly), directory, flags);

        public static async Task<TestMember> StartAsync(ServerProgram program, string directory, params string[] flags) =>
            new(await ServerProcess.StartAsync(program, new ServerOptions { DataDir = directory, Extra = flags }));

        public Task<CtlResult> RunAsync(params string[] arguments) => Netcdctl.RunAtAsync(Url, arguments);

        public Task<CtlResult> RunV2Async(params string[] arguments) => Netcdctl.RunV2AtAsync(Url, arguments);

        public Task<PutResponse> PutAsync(string key, string value, long lease = 0) =>
            V3.Keys.PutAsync(new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFromUtf8(value), Lease = lease });

        public Task<DeleteRangeResponse> DeleteAsync(string key) =>
            V3.Keys.DeleteAsync(new DeleteRangeRequest { Key = ByteString.CopyFromUtf8(key) });

        public async Task<IReadOnlyList<KeyValue>> RangeAsync(string prefix) =>
            (await V3.Keys.RangeAsync(new RangeRequest { Key = V3KeyRange.Prefix(prefix).Key, RangeEnd = V3KeyRange.Prefix(prefix).End }))
                .Kvs;

        /// <summary>Lists v3 keys as <c>key=value</c> without the prefix. A star marks a key with a lease.</summary>
        public async Task<string> ListAsync(string prefix) => string.Join(' ', (await RangeAsync(prefix))
            .Select(key => $"{key.Key.ToStringUtf8()[prefix.Length..]}={key.Value.ToStringUtf8()}{(key.Lease == 0 ? "" : "*")}"));

        public Task WaitForAsync(string prefix, string expected)
        {
            var listed = "";
            return Poll.UntilAsync(
                $"v3 has {expected}", async () => (listed = await ListAsync(prefix)) == expected ? "" : null, () => listed);
        }

        public void Dispose()
        {
            V2.Dispose();
            V3.Dispose();
            server.Dispose();
        }
    }
}
