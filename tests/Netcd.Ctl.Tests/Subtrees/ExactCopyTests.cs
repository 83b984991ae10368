using System.Runtime.Versioning;
using Netcd.Client.Keys;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Netcd.Ctl.Tests.BothApisFixture;

namespace Netcd.Ctl.Tests.Subtrees;

/// <summary>Tests that a copy is exact, or the command says that it is not.</summary>
[Trait("Tier", "Integration")]
public sealed class ExactCopyTests(BothApisFixture members) : IClassFixture<BothApisFixture>, IDisposable
{
    private static readonly WriteOptions ForAnHour = new() { TimeToLive = TimeSpan.FromHours(1) };

    private readonly TemporaryDirectory _directory = new();

    private TestMember Member => members.Netcd;

    private KeysClient Keys => Member.V2.Keys;

    private string ExportFile => _directory.Child("keys.json");

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("migrate")]
    [InlineData("copy")]
    [InlineData("export")]
    public async Task Bytes_that_are_not_UTF8_are_named_and_not_written(string command)
    {
        const string Text = "\ufffd \\ufffd";
        var top = $"/bytes-{command}";
        await Keys.SetAsync($"{top}/text", Text);
        foreach (var (key, value) in ((string, string)[])[("value", "%FF"), ("gr%FCn", "1"), ("gr%E4n", "2")])
        {
            await Member.Server.SendAsync(RawRequest.WithForm("PUT", $"/v2/keys{top}/{key}", $"value={value}"));
        }

        var result = await Member.RunV2Async(command switch
        {
            "migrate" => [command, top, "--once"],
            "copy" => [command, top, "--once", "--to", Member.Url, "--to-key", $"{top}-copy"],
            _ => [command, top, ExportFile],
        });

        Assert.Equal(4, result.ExitCode);
        Assert.DoesNotContain("the same", result.Output + result.Errors, StringComparison.Ordinal);
        Assert.All(
            (string[])["value", "gr\ufffdn"],
            key => Assert.Contains($"{top}/{key}: it has bytes", result.Errors, StringComparison.Ordinal));
        Assert.Equal(0, command == "export" ? (await Member.RunV2Async("import", ExportFile, $"{top}-copy")).ExitCode : 0);
        Assert.Equal(
            $"text={Text}",
            command == "migrate"
                ? await Member.ListAsync($"{top}/")
                : $"text={Assert.Single((await Keys.GetAsync($"{top}-copy")).Node.Nodes).Value}");
    }

    [Theory]
    [InlineData("migrate")]
    [InlineData("copy")]
    [InlineData("keys.json")]
    [InlineData("keys.yaml")]
    public async Task Noncharacters_are_valid_text_and_are_carried(string way)
    {
        const string Text = "a\uffff\ufffe\ufffd\U0010ffff";
        var top = $"/noncharacters-{way}";
        await Keys.SetAsync($"{top}/{Text}", Text);

        var result = await Member.RunV2Async(way switch
        {
            "migrate" => [way, top, "--once"],
            "copy" => [way, top, "--once", "--to", Member.Url, "--to-key", $"{top}-copy"],
            _ => ["export", top, _directory.Child(way)],
        });

        Assert.Equal(0, result.ExitCode);
        if (way == "migrate")
        {
            Assert.Equal($"{Text}={Text}", await Member.ListAsync($"{top}/"));
            return;
        }

        Assert.Equal(0, way == "copy" ? 0 : (await Member.RunV2Async("import", _directory.Child(way), $"{top}-copy")).ExitCode);
        Assert.Equal(Text, (await Keys.GetAsync($"{top}-copy/{Text}")).Node.Value);
    }

    [Fact]
    public async Task Directories_get_the_TTL_of_their_source_and_an_empty_one_is_created()
    {
        await Keys.SetDirectoryAsync("/ttl", ForAnHour);
        await Keys.SetAsync("/ttl/sub/k", "v");
        await Keys.SetDirectoryAsync("/ttl-copy/sub", ForAnHour);
        await Keys.SetDirectoryAsync("/sub-copy", ForAnHour);
        await Keys.SetDirectoryAsync("/empty", new WriteOptions());

        await Member.RunV2Async("export", "/ttl", ExportFile);
        await Member.RunV2Async("import", ExportFile, "/ttl-import");
        foreach (var (from, to) in ((string, string)[])[("/ttl", "/ttl-copy"), ("/ttl/sub", "/sub-copy"), ("/empty", "/empty-copy")])
        {
            Assert.Equal(0, (await Member.RunV2Async("copy", from, "--once", "--to", Member.Url, "--to-key", to)).ExitCode);
        }

        string[] directories = ["/ttl-import", "/ttl-copy", "/ttl-copy/sub", "/sub-copy", "/empty-copy"];
        var nodes = await Task.WhenAll(directories.Select(key => Keys.GetAsync(key)));
        Assert.Equal([true, true, false, false, false], nodes.Select(read => read.Node.TimeToLive is not null));
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task An_export_replaces_the_last_one_only_when_it_is_complete_and_keeps_its_mode()
    {
        var link = _directory.Child("link.json");
        await Keys.SetAsync("/private/k", "v");
        await File.WriteAllTextAsync(ExportFile, "old");
        File.SetUnixFileMode(ExportFile, (UnixFileMode)0b110_110_000);
        File.CreateSymbolicLink(link, ExportFile);
        var obstacle = Directory.CreateDirectory($"{ExportFile}.part");

        Assert.Equal((1, "old"), ((await Member.RunV2Async("export", "/private", link)).ExitCode, await File.ReadAllTextAsync(ExportFile)));

        obstacle.Delete();
        Assert.Equal(0, (await Member.RunV2Async("export", "/private", link)).ExitCode);
        Assert.Equal((UnixFileMode)0b110_110_000, File.GetUnixFileMode(ExportFile));
        Assert.Equal(
            "{\n  \"\": {\n    \"dir\": true,\n    \"api\": \"v2\"\n  },\n  \"k\": \"v\"\n}\n", await File.ReadAllTextAsync(ExportFile));
    }

    [Fact]
    [UnsupportedOSPlatform("windows")]
    public async Task A_new_export_is_private()
    {
        await Keys.SetAsync("/private/k", "v");

        Assert.Equal(0, (await Member.RunV2Async("export", "/private", ExportFile)).ExitCode);

        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(ExportFile));
    }

    [Fact]
    public async Task An_export_to_an_open_descriptor_does_not_replace_its_file()
    {
        await Keys.SetAsync("/descriptor/k", "v");
        await using var open = new FileStream(ExportFile, FileMode.Create, FileAccess.ReadWrite, FileShare.ReadWrite);

        var result = await Member.RunV2Async("export", "/descriptor", $"/dev/fd/{open.SafeFileHandle.DangerousGetHandle()}");

        Assert.Equal((0, new FileInfo(ExportFile).Length), (result.ExitCode, open.Length));
        Assert.NotEqual(0, open.Length);
    }

    [Fact]
    public async Task An_import_that_would_double_the_slash_of_every_key_names_the_right_prefix()
    {
        await File.WriteAllTextAsync(ExportFile, """{"/slash/colour": "red"}""");

        var result = await Member.RunAsync("import", "--api", "3", "--dry-run", ExportFile, "/");

        Assert.Contains(
            "such as //slash/colour. For the keys as they are in the file, give the prefix \"\"",
            result.Errors, StringComparison.Ordinal);
    }
}
