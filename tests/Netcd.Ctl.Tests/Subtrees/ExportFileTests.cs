using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Reading;
using Netcd.Ctl.Tools.Subtrees;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Subtrees;

/// <summary>An export is written while it is read, and one that fails leaves nothing that could be imported.</summary>
public sealed class ExportFileTests : IDisposable
{
    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_start_of_an_export_is_written_before_its_end_is_read_and_is_no_valid_file(bool isYaml)
    {
        using var output = new StringWriter();

        await FailAsync("-", isYaml, output);

        Assert.Contains("key1", output.ToString(), StringComparison.Ordinal);
        Assert.Throws<FormatException>(() => SubtreeFile.Read("-", output.ToString(), isV3: true));
    }

    [Fact]
    public async Task A_failed_export_leaves_the_old_file()
    {
        await File.WriteAllTextAsync(_folder.Child("keys"), "old");

        await FailAsync(_folder.Child("keys"), isYaml: false, TextWriter.Null);

        Assert.Equal("old", await File.ReadAllTextAsync(Assert.Single(Directory.GetFiles(_folder.Path))));
    }

    [Fact]
    public async Task A_lack_of_memory_gets_a_message()
    {
        using var output = new WriterWithoutMemory();
        using var errors = new StringWriter();
        using var console = new Terminal(Stream.Null, output, errors);

        Assert.Equal(1, await Program.RunAsync("netcdctl", ["--help"], console, new Dictionary<string, string>()));
        Assert.StartsWith("Error:  there is not enough memory", errors.ToString(), StringComparison.Ordinal);
    }

    private static async Task FailAsync(string path, bool isYaml, TextWriter output)
    {
        using var console = new Terminal(Stream.Null, output, TextWriter.Null);
        var flags = new ParsedFlags(ExportCommand.Command.Flags) { Arguments = ["/app", path] };
        flags.Set(flags.Find("yaml")!, "yaml", $"{isYaml}"); // The command has it.
        var call = new Invocation(flags, new ParsedFlags(GlobalFlags.All), console, new Dictionary<string, string>());
        var entries = AsyncEnumerable.Range(0, 10).Select(static number => number < 9
            ? new SubtreeEntry($"key{number}", new string('v', 100_000), TimeToLive: null)
            : throw new InvalidDataException());

        await Assert.ThrowsAsync<InvalidDataException>(() => ExportFile.WriteKeysAsync(call, EtcdApi.V3, "/app", entries));
    }

    private sealed class WriterWithoutMemory : StringWriter
    {
        public override void Write(string? value) => throw new InsufficientMemoryException();
    }
}
