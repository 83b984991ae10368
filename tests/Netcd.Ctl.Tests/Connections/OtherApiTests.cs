using Netcd.Client;
using Netcd.Ctl.Dispatch;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.CommandLine;
using Netcd.TestKit.Processes;

using TestMember = Netcd.Ctl.Tests.BothApisFixture.TestMember;

namespace Netcd.Ctl.Tests.Connections;

/// <summary>Tests that the choice of an API is cheap, and hides no key of the other one.</summary>
[Trait("Tier", "Integration")]
public sealed class OtherApiTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory, InlineData("netcd"), InlineData("etcd")]
    public async Task A_command_that_finds_nothing_names_the_only_API_in_use(string program)
    {
        using var member = await StartAsync(program);
        await AssertNotesAsync(member, "", "get /none --prefix", "del /none", "ls", "ls --api 3");

        await member.V2.Keys.SetAsync("/message", "hello");
        await AssertNotesAsync(member, "only v2", "get /message --print-value-only", "get / --prefix", "del /message", "ls --api 3");
        await AssertNotesAsync(member, "", "get /message", "get /none", "ls");
        string[] get = ["--endpoints", member.Url, .. Netcdctl.TimeoutFlags, "get", "/message"];
        Assert.Equal("", (await Netcdctl.RunAsync("etcdctl", get, input: "")).Errors);

        await member.PutAsync("/other", "hello");
        await AssertNotesAsync(member, "", "get /none --prefix", "rm /none");
        await AssertNotesAsync(member, "both APIs", "ls");

        await member.V2.Keys.DeleteAsync("/message");
        await AssertNotesAsync(member, "only v3", "get /other --api 2", "rm /other", "ls --api 2");
        Assert.Equal("/other\n", (await member.RunAsync("ls", "-p", "--sort")).Output);
    }

    [Theory, InlineData("netcd"), InlineData("etcd")]
    public async Task A_hidden_key_that_the_command_names_counts(string program)
    {
        using var member = await StartAsync(program);
        await member.V2.Keys.SetAsync("/_lock", "held");

        Assert.Equal("held\n", (await member.RunAsync("get", "/_lock")).Output);
    }

    [Theory, InlineData("netcd", false), InlineData("etcd", false), InlineData("netcd", true)]
    public async Task The_question_downloads_no_long_listing_unless_a_proxy_hides_the_lengths(string program, bool hidesLengths)
    {
        using var member = await StartAsync(program);
        CountingHandler? counter = null;
        using var client = new NetcdClient(new NetcdClientOptions
        {
            Endpoints = [new Uri(member.Url)],
            RequestTimeout = Poll.Deadline,
            Wrap = inner => counter = new CountingHandler(inner, hidesLengths),
        });
        Assert.False(await client.Keys.HasKeysAsync("/"));
        Assert.False(await client.Keys.HasKeysAsync("/large"));
        await member.V2.Keys.SetAsync("/large", new string('v', 100_000));

        Assert.True(await client.Keys.HasKeysAsync("/"));

        Assert.Equal(hidesLengths, counter!.Bytes > 1000);
    }

    [Theory, InlineData("netcd", "2"), InlineData("etcd", "2"), InlineData("netcd", "3"), InlineData("etcd", "3")]
    public async Task A_watch_on_an_empty_cluster_begins_at_the_first_change_in_either_API(string program, string api)
    {
        using var member = await StartAsync(program);
        using var http = new HttpClient();
        using var console = new Terminal(Stream.Null, TextWriter.Null, TextWriter.Null);
        var selecting = new ApiSelector(Declared.V2Table.Subcommands, Declared.V3Table).SelectAsync(
            ["--endpoints", member.Url, .. Netcdctl.TimeoutFlags, "watch", "/ready"], console, new Dictionary<string, string>());
        await Poll.UntilAsync("both APIs are watched", async () =>
            await http.GetStringAsync(new Uri($"{member.Url}/metrics")) is var metrics
            && metrics.Contains("etcd_debugging_mvcc_watcher_total 1", StringComparison.Ordinal)
            && metrics.Contains("etcd_debugging_store_watchers 1", StringComparison.Ordinal) ? "" : null,
            () => member.Server.Log);

        await member.RunAsync(api == "2" ? "set" : "put", "/ready", "first");
        await member.RunAsync(api == "2" ? "set" : "put", "/ready", "second");

        var selected = await selecting.WaitAsync(Poll.Deadline);
        Assert.Equal(api == "3", selected.IsV3);
        Assert.Equal(
            api == "2" ? "first\n" : "--rev=2",
            api == "2" ? (await Netcdctl.RunAsync("netcdctl", selected.Arguments, input: "")).Output : selected.Arguments[^1]);
    }

    private static async Task AssertNotesAsync(TestMember member, string note, params string[] lines)
    {
        foreach (var line in lines)
        {
            var result = await member.RunAsync(line.Split(' '));
            var notes = result.Errors.Split('\n').Where(static error => error.StartsWith("Note:", StringComparison.Ordinal)).ToArray();
            Assert.True(
                note == "" ? notes is [] : notes is [var only] && only.Contains(note, StringComparison.Ordinal), $"{line}: {result}");
        }
    }

    private Task<TestMember> StartAsync(string program) => TestMember.StartAsync(
        program == "etcd" ? ServerProgram.Etcd : ServerProgram.Netcd(typeof(OtherApiTests).Assembly), _directory.Child("data"));

    private sealed class CountingHandler(HttpMessageHandler inner, bool hidesLengths) : DelegatingHandler(inner)
    {
        public long Bytes { get; private set; }

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (request.Method != HttpMethod.Head)
            {
                Bytes += (await response.Content.ReadAsByteArrayAsync(cancellationToken)).Length;
            }
            else if (hidesLengths)
            {
                response.Content.Headers.ContentLength = null;
            }

            return response;
        }
    }
}
