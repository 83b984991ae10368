// Uses the client packages over mutual TLS, as an application would. eng/checks/client-runtimes/run.sh builds it for each runtime.
// Arguments: the client URL, and the PEM files of the CA, the certificate and its key.

using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text.Json.Serialization;
using Netcd.Client;
using Netcd.Client.Locks;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Transactions;
using Netcd.Client.Watching;

using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(2));
var top = $"/{Guid.NewGuid():N}";

// The first endpoint has no listener, so both clients fail over.
var options = NetcdV3ClientOptions.Parse(
    $"unix://{AppContext.BaseDirectory}none,{args[0]};CaFile={args[1]};CertFile={args[2]};KeyFile={args[3]};RequestTimeout=1m");
#if EMBEDDED
await using var member = await OwnMember.StartAsync(new Uri(args[0]), options, deadline.Token);
#endif
using var v3 = new NetcdV3Client(options);
await using var changes = v3.WatchAsync(V3KeyRange.Prefix($"{top}/keys/")).GetAsyncEnumerator(deadline.Token);
await changes.MoveNextAsync();
await v3.PutJsonAsync($"{top}/keys/a", new Counter(1), Json.Default.Counter);
await changes.MoveNextAsync();
Check("v3 watch", changes.Current.Changes[0].Entry.Value.ParseJson(Json.Default.Counter)?.Count == 1);
Check("v3 update", (await v3.UpdateJsonAsync($"{top}/keys/a", Json.Default.Counter, old => new Counter(old!.Count + 1))).Count == 2);
await using (var leadership = await v3.CampaignAsync($"{top}/leader", "me", cancellationToken: deadline.Token))
{
    var fenced = new V3Transaction().If(leadership.IsOwner).Then(V3Operation.Put($"{top}/keys/b", "text"));
    Check("v3 transaction", (await v3.CommitAsync(fenced)).Succeeded);
    Check("v3 lock", await v3.TryLockAsync($"{top}/leader") is null);
    Check("v3 lease", (await v3.Leases.KeepAliveOnceAsync(leadership.LeaseId)).TTL > 0);
}

Check("v3 resignation", await v3.GetLeaderAsync($"{top}/leader") is null);
Check("v3 pages", (await v3.ListAsync(V3KeyRange.Prefix(top), new V3RangeOptions { PageSize = 1 })).Entries.Count == 2);
Check("v3 message", (await v3.Maintenance.StatusAsync()).Leader != 0);

var v2Options =
    new NetcdClientOptions { Endpoints = options.Endpoints, Authorities = options.Authorities, Certificate = options.Certificate };
using var v2 = new NetcdClient(v2Options);
var written = await v2.Keys.SetAsync($"{top}/key", "text");
Check("v2 get", (await v2.Keys.GetAsync($"{top}/key")).Node.Value == "text");
await using var events = v2.Keys.WatchAsync($"{top}/key", new WatchOptions { AfterIndex = written.Node.ModifiedIndex - 1 })
    .GetAsyncEnumerator(deadline.Token);
Check("v2 watch", await events.MoveNextAsync());
Check("v2 members", (await v2.Members.ListAsync()).Count == 1);
await using (var held = await new DistributedLock(v2, $"{top}/lock").AcquireAsync(deadline.Token))
{
    Check("v2 lock", held.FencingToken > written.Node.ModifiedIndex);
}

Check("integrations", await Integrations.RunAsync(args, top, v2Options, deadline.Token));

Console.WriteLine($"ok: {RuntimeInformation.FrameworkDescription}, {(RuntimeFeature.IsDynamicCodeCompiled ? "JIT" : "native")}");

static void Check(string what, bool holds)
{
    if (!holds)
    {
        throw new InvalidOperationException($"Failed: {what}.");
    }
}

internal sealed record Counter(int Count);

[JsonSerializable(typeof(Counter))]
internal sealed partial class Json : JsonSerializerContext;
