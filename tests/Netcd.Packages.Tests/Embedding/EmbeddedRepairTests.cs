using Netcd.Client.V3;
using Netcd.Embedded;
using Netcd.TestKit.Files;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Embedding;

/// <summary>A damaged member repairs itself, or tells its program why it cannot.</summary>
public sealed class EmbeddedRepairTests : IAsyncLifetime
{
    private const string Value = "<precious>";

    private readonly TemporaryDirectory _directory = new();
    private readonly List<EmbeddedMember> _members = [];
    private EmbeddedMemberOptions[] _options = [];

    private string Db => Path.Combine(_options[0].DataDirectory, "member", "snap", "db");

    private string Segment => Directory.GetFiles(Path.Combine(_options[0].DataDirectory, "member", "wal"), "*.wal").Single();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await StopAllAsync();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_running_member_mends_a_value()
    {
        var member = await StartClusterAsync(count: 2);
        FileText.Flip(Db, Value);

        using var http = new HttpClient();
        using var scrub = await http.PutAsync(new Uri(member.Endpoints[0], "/config/local/scrub"), content: null);

        await Poll.UntilAsync("db has the value again", () => FileText.Has(Db, Value));
        Assert.Equal(Value, await ReadAsync(member, "key"));
    }

    [Fact]
    public async Task A_start_fails_while_the_peers_are_down_and_repairs_once_they_run()
    {
        await StartClusterAsync(count: 3);
        await StopAllAsync();
        FileText.Flip(Db, Value);
        FileText.Flip(Segment, Value);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => StartAsync(0));
        Assert.Contains("Start those members. Then start this one again", refusal.Message, StringComparison.Ordinal);

        await Task.WhenAll((await StartAsync(1)).Ready, (await StartAsync(2)).Ready).WaitAsync(Poll.Deadline);
        Assert.Equal(Value, await ReadAsync(await StartAsync(0), "key"));
    }

    [Fact]
    public async Task A_member_that_must_start_again_says_so()
    {
        var member = await StartClusterAsync(count: 3);
        await member.DisposeAsync();
        var older = Directory.GetFiles(_options[0].DataDirectory, "*", SearchOption.AllDirectories)
            .Select(static path => (Path: path, Bytes: File.ReadAllBytes(path))).ToList();
        member = await StartAsync(0);
        using (var client = Connect(member))
        {
            await client.PutAsync("later", "value");
        }

        await member.DisposeAsync();
        older.ForEach(static file => File.WriteAllBytes(file.Path, file.Bytes));

        // Only a leader that has had its acknowledgement notices. After an election, the member simply catches up.
        member = await StartAsync(0);
        if (await Record.ExceptionAsync(() => member.Ready.WaitAsync(Poll.Deadline)) is not null)
        {
            var failure = await Assert.ThrowsAsync<IOException>(() => member.Completion.WaitAsync(Poll.Deadline));
            Assert.Contains("fetches them from its peers when it starts again", failure.Message, StringComparison.Ordinal);
            await member.DisposeAsync();
            member = await StartAsync(0);
        }

        Assert.Equal("value", await ReadAsync(member, "later"));
    }

    [Fact]
    public async Task A_single_member_names_the_file_and_the_remedy()
    {
        await StartClusterAsync(count: 1);
        await StopAllAsync();
        FileText.Flip(Segment, Value);

        var failure = await Assert.ThrowsAsync<IOException>(() => StartAsync(0));

        Assert.Contains(Segment, failure.Message, StringComparison.Ordinal);
        Assert.Contains("netcdctl repair --salvage --data-dir", failure.Message, StringComparison.Ordinal);
    }

    private static NetcdV3Client Connect(EmbeddedMember member) => new(new NetcdV3ClientOptions { Endpoints = member.Endpoints });

    private static async Task<string?> ReadAsync(EmbeddedMember member, string key)
    {
        await member.Ready.WaitAsync(Poll.Deadline);
        using var client = Connect(member);
        return await client.GetStringAsync(key);
    }

    /// <summary>Returns the first member, once its <c>db</c> has the value.</summary>
    private async Task<EmbeddedMember> StartClusterAsync(int count)
    {
        string[] peers = [.. Enumerable.Range(0, count).Select(static _ => $"http://127.0.0.1:{FreePorts.Take()}")];
        _options = [.. peers.Select((peer, number) => new EmbeddedMemberOptions
        {
            Name = $"n{number}",
            DataDirectory = _directory.Child($"n{number}"),
            ListenClientUrls = $"http://127.0.0.1:{FreePorts.Take()}",
            ListenPeerUrls = peer,
            InitialCluster = string.Join(',', peers.Select(static (url, other) => $"n{other}={url}")),
            AvoidsLeadership = number == 0,
            HeartbeatInterval = TimeSpan.FromMilliseconds(50),
            ElectionTimeout = TimeSpan.FromMilliseconds(500),
        })];
        _members.AddRange(await Task.WhenAll(_options.Select(static options => EmbeddedMember.StartAsync(options))));
        await Task.WhenAll(_members.Select(static member => member.Ready)).WaitAsync(Poll.Deadline);
        using var client = Connect(_members[0]);
        await client.PutAsync("key", Value);
        await Poll.UntilAsync("db has the value", () => FileText.Has(Db, Value));
        return _members[0];
    }

    private Task StopAllAsync() => Task.WhenAll(_members.Select(static member => member.DisposeAsync().AsTask()));

    private async Task<EmbeddedMember> StartAsync(int number)
    {
        _members.Add(await EmbeddedMember.StartAsync(_options[number]));
        return _members[^1];
    }
}
