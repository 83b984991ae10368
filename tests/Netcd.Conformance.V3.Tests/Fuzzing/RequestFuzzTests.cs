using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;
using Netcd.Api.V3.Messages;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit;
using Netcd.TestKit.Fuzzing;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V3.Tests.Fuzzing;

/// <summary>Sends mutated requests of every gRPC, JSON and v2 method to a real member with 128 MiB of heap.</summary>
public sealed class RequestFuzzTests : IDisposable
{
    private static readonly int Rounds = LongRun.Choose(inCi: 30, inLongRun: 600);
    private static readonly ServerProgram Program = ServerProgram.Netcd(typeof(RequestFuzzTests).Assembly);
    private static readonly Metadata AsRoot = new() { { FuzzClient.Root.Name, FuzzClient.Root.Value } };

    private readonly TemporaryDirectory _directory = new();
    private readonly HeldUrls _urls = new();
    private readonly SortedDictionary<string, int> _accepted = new(StringComparer.Ordinal);
    private readonly ITestOutputHelper _output;
    private readonly ServerOptions _options;
    private readonly GrpcChannel _channel;
    private readonly Maintenance.MaintenanceClient _maintenance;

    public RequestFuzzTests(ITestOutputHelper output)
    {
        _output = output;
        _options = new ServerOptions
        {
            DataDir = _directory.Child("data"),
            ElectionMs = 1000,
            HeartbeatMs = 100,
            SnapshotCount = 1000,
            Environment = new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = "8000000" },
        };
        _channel = GrpcChannel.ForAddress(_options.ClientUrl);
        _maintenance = new Maintenance.MaintenanceClient(_channel);
    }

    public void Dispose()
    {
        _channel.Dispose();
        _urls.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_member_survives_mutated_requests_and_restarts_with_the_same_data()
    {
        _output.WriteLine(FuzzSeed.Replay);
        var seeds = new Random(FuzzSeed.Value);
        var server = await ServerProcess.StartAsync(Program, _options);
        try
        {
            var root = RawRequest.Create("PUT", "/v2/auth/users/root", [], """{"user":"root","password":"root"}""");
            Assert.Equal(201, (await server.SendAsync(root)).Status);

            // With a root in both APIs, the requests turn authentication of each on and off.
            var auth = new Api.V3.Messages.Auth.AuthClient(_channel);
            await auth.UserAddAsync(new AuthUserAddRequest { Name = "root", Password = "root" });
            await auth.UserGrantRoleAsync(new AuthUserGrantRoleRequest { User = "root", Role = "root" });
            await auth.AuthEnableAsync(new AuthEnableRequest());
            for (var round = 1; round <= Rounds; round++)
            {
                await RunRoundAsync(server, round, new Random(seeds.Next()));
                if (round % 20 == 0 || round == Rounds)
                {
                    server = await RestartAndCompareAsync(server);
                }
            }
        }
        finally
        {
            server.Dispose();
        }

        // A fuzzer whose requests all fail the first check proves nothing.
        _output.WriteLine($"Accepted: {string.Join(", ", _accepted)}");
        Assert.All(["gRPC Put", "gRPC Txn", "JSON Put", "JSON Txn", "PUT /v2/keys"], name => Assert.True(_accepted[name] > 0, name));
    }

    private async Task RunRoundAsync(ServerProcess server, int round, Random random)
    {
        using var client = new FuzzClient(server, _urls);
        try
        {
            var valid = await PrepareAsync(random);
            var calls = Calls(client, valid, random).ToArray();
            random.Shuffle(calls);
            foreach (var (name, sendAsync) in calls)
            {
                _accepted[name] = _accepted.GetValueOrDefault(name) + (await sendAsync(new Random(random.Next())) ? 1 : 0);
                if (name.EndsWith("Alarm", StringComparison.Ordinal))
                {
                    await DisarmAsync();
                }
            }

            Assert.DoesNotContain("Exception", server.Log, StringComparison.Ordinal);
        }
        catch (Exception failure)
        {
            var log = server.Log;
            throw new InvalidOperationException(
                $"{FuzzSeed.Replay}. Round {round}, last request:\n{client.LastRequest}\n{log[Math.Max(log.Length - 2500, 0)..]}", failure);
        }
    }

    private static IEnumerable<(string Name, Func<Random, Task<bool>> SendAsync)> Calls(
        FuzzClient client, ValidRequests valid, Random random)
    {
        foreach (var method in ServerMethods.All)
        {
            // Key requests have most of the structure, and reach the log.
            for (var count = method.Name switch { "Txn" => 10, "Put" or "Range" or "Watch" => 4, _ => 1 }; count > 0; count--)
            {
                var request = valid.V3(method.InputType, random);
                yield return ($"gRPC {method.Name}", own => client.SendGrpcAsync(method, request.ToByteArray(), own));
                if (method.File != HealthReflection.Descriptor)
                {
                    var (path, json) = (ServerMethods.PathOf(request, method), JsonFormatter.Default.Format(request));
                    yield return ($"JSON {method.Name}", own => client.SendJsonAsync(method, path, json, own));
                }
            }
        }

        foreach (var request in valid.V2(random))
        {
            yield return ($"{request.Method} {request.Route}", own => client.SendV2Async(request, own));
        }
    }

    /// <summary>Restores what valid requests refer to: one learner and one lease.</summary>
    private async Task<ValidRequests> PrepareAsync(Random random)
    {
        await DisarmAsync();
        var cluster = new Api.V3.Messages.Cluster.ClusterClient(_channel);
        var members = (await cluster.MemberListAsync(new MemberListRequest(), AsRoot)).Members;
        foreach (var member in members.Where(static member => member.IsLearner))
        {
            await cluster.MemberRemoveAsync(new MemberRemoveRequest { ID = member.ID }, AsRoot);
        }

        var leases = new Lease.LeaseClient(_channel);
        var lease = await leases.LeaseTimeToLiveAsync(new LeaseTimeToLiveRequest { ID = ValidRequests.Lease }, AsRoot);
        if (lease.GrantedTTL == 0)
        {
            await leases.LeaseGrantAsync(new LeaseGrantRequest { ID = ValidRequests.Lease, TTL = 100_000 }, AsRoot);
        }

        var added = await cluster.MemberAddAsync(new MemberAddRequest { PeerURLs = { _urls.Pick(random) }, IsLearner = true }, AsRoot);
        return new ValidRequests(_urls, added.Member.ID, lease.Header.Revision);
    }

    private async Task DisarmAsync()
    {
        foreach (var alarm in (await _maintenance.AlarmAsync(new AlarmRequest(), AsRoot)).Alarms)
        {
            var request = new AlarmRequest { MemberID = alarm.MemberID, Alarm = alarm.Alarm };
            request.Action = AlarmRequest.Types.AlarmAction.Deactivate;
            await _maintenance.AlarmAsync(request, AsRoot);
        }
    }

    private async Task<ServerProcess> RestartAndCompareAsync(ServerProcess server)
    {
        // Leases and keys may expire meanwhile: compare at a fixed revision, and leave out the v2 keys that expire soon.
        var put = new PutRequest { Key = ByteString.CopyFromUtf8("k") };
        var revision = (await new KV.KVClient(_channel).PutAsync(put, AsRoot)).Header.Revision;
        var soon = DateTimeOffset.UtcNow.AddHours(1);
        var before = await ReadStateAsync(server, revision, soon);
        await server.KillAsync();
        var restarted = await ServerProcess.StartAsync(Program, _options);
        try
        {
            Assert.Equal(before, await ReadStateAsync(restarted, revision, soon));
            server.Dispose();
            return restarted;
        }
        catch
        {
            restarted.Dispose();
            throw;
        }
    }

    private async Task<string[]> ReadStateAsync(ServerProcess server, long revision, DateTimeOffset soon)
    {
        var tree = JsonNode.Parse(
            await GetAsync("/v2/keys/?recursive=true&sorted=true&quorum=true"), documentOptions: new() { MaxDepth = int.MaxValue })!;
        await GetAsync("/health");
        var hash = await _maintenance.HashKVAsync(new HashKVRequest { Revision = revision }, AsRoot);
        string[] rest = [await GetAsync("/v2/auth/users"), await GetAsync("/v2/auth/roles"), await GetAsync("/v2/members")];
        var auth = new Api.V3.Messages.Auth.AuthClient(_channel);
        var status = await auth.AuthStatusAsync(new AuthStatusRequest(), AsRoot);
        var (users, roles) = (await ListAsync("user"), await ListAsync("role"));
        return [$"{hash.Hash} {hash.CompactRevision} {status.Enabled} {status.AuthRevision} {users} {roles}",
            .. Lines(tree["node"]!, soon), .. rest];

        // The generated messages reject a name that is not UTF-8.
        async Task<string> ListAsync(string kind)
        {
            var response = await server.SendAsync(RawRequest.Create("POST", $"/v3/auth/{kind}/list", [FuzzClient.Root], "{}"));
            Assert.True(response.Status == 200, $"{FuzzSeed.Replay}. {kind}s: {response.Body}");
            return $"{JsonNode.Parse(response.Body)![$"{kind}s"]}";
        }

        async Task<string> GetAsync(string target)
        {
            var response = await server.SendAsync(RawRequest.Create("GET", target, [FuzzClient.Root], body: null));
            Assert.True(response.Status == 200, $"{FuzzSeed.Replay}. {target}: {response.Body}");

            // As in etcd, a v2 snapshot stores invalid UTF-8 as U+FFFD. The API shows both as U+FFFD, but escapes only the first.
            return response.Body.Replace("\u00ef\u00bf\u00bd", "\\ufffd", StringComparison.Ordinal);
        }
    }

    private static List<string> Lines(JsonNode root, DateTimeOffset soon)
    {
        List<string> lines = [];
        for (var nodes = new Stack<JsonNode>([root]); nodes.TryPop(out var node);)
        {
            var mayMerge = $"{node["key"]}".Contains('\ufffd', StringComparison.Ordinal); // With a key that has other invalid bytes.
            if (!mayMerge && !(node["expiration"]?.GetValue<DateTimeOffset>() < soon))
            {
                lines.Add(string.Join(' ', node.AsObject().Where(static field => field.Key is not ("ttl" or "nodes"))));
                node["nodes"]?.AsArray().ToList().ForEach(child => nodes.Push(child!));
            }
        }

        return lines;
    }
}
