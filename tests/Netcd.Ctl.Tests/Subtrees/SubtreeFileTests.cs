using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tests.Subtrees;

/// <summary>Tests the file formats of <c>export</c> and <c>import</c>.</summary>
public sealed class SubtreeFileTests
{
    private static readonly string[] Pieces =
        ["", "a", " ", "\n", "\r", "\t", "\"", "'", "\\", "#", ": ", "- ", "{", "}", "|", "%", "@", "&", "*", "!", "~",
            "null", "true", "0x1", "é", "😀", "\u0001", "\u0085", "\u2028", "\ufeff", "\u007f", "longer text "];

    [Fact]
    public async Task Random_entries_round_trip()
    {
        var random = new Random(1);
        for (var run = 0; run < 500; run++)
        {
            var entries = Enumerable.Range(0, random.Next(1, 6)).Select(number => new SubtreeEntry(
                $"k{number}{RandomText(random, maxPieces: 3).Replace("/", "", StringComparison.Ordinal)}",
                random.Next(5) == 0 ? null : RandomText(random, maxPieces: 40),
                random.Next(3) == 0 ? random.Next(1, 100_000) : null)).ToArray();

            var json = string.Concat(await SubtreeJson.WriteAsync(entries.ToAsyncEnumerable(), isIndented: true).ToListAsync());
            var yaml = string.Concat(await SubtreeYaml.WriteAsync(entries.ToAsyncEnumerable()).ToListAsync());

            Assert.Equal(entries, SubtreeFile.Read("x.json", json));
            Assert.Equal(entries, SubtreeFile.Read("x.yaml", yaml));
            Assert.Equal(entries, SubtreeFile.Read("-", yaml));
        }
    }

    [Fact]
    public void Handwritten_YAML_is_parsed() => Assert.Equal(
        [new SubtreeEntry("app/port", "8080", null), new SubtreeEntry("app/debug", "true", null),
            new SubtreeEntry("app/text", "one\ntwo\n", null), new SubtreeEntry("session", "x", 60), new SubtreeEntry("empty", null, null)],
        SubtreeFile.Read(
            "-",
            """
            # A comment.
            /app/port: 8080
            app/debug: true
            app/text: |
              one
              two
            session: {value: x, ttl: 60}
            empty:
              dir: true
            """));

    [Theory]
    [InlineData("app: [1, 2]", "line 1: the value of app is text, and no list, object or reference")]
    [InlineData(
        "app:\n  port: 8080", "key app: port is not understood (a key has value, ttl and dir; one in a directory is written as app/port)")]
    [InlineData("app: {ttl: soon}", "key app: ttl is not \"soon\" but a number of seconds, at least 1")]
    [InlineData("a: 1\n/a: 2", "key a is there twice")]
    [InlineData("{\"Cache\":{\"ttl\":5}}", "key Cache is ambiguous: it has a ttl and no value. Write \"Cache/ttl\": 5 for a setting")]
    [InlineData("Cache:\n  ttl: 5", "key Cache is ambiguous: it has a ttl and no value")]
    [InlineData("{\"Cache\":{}}", "key Cache is ambiguous: it has no value")]
    [InlineData("{\"a\":\"\\ud800\"}", "a \\u escape is half of a surrogate pair")]
    [InlineData("'': {dir: true, api: v4}", "api is v2 or v3, not v4")]
    [InlineData("- a", "it holds no object with keys and values")]
    [InlineData("a: 'x", "line ")]
    [InlineData("{\"a\": }", "line 1: ")]
    [InlineData("{\"a\": {\"value\": \"x\", \"dir\": true}}", "key a: a directory has no value")]
    [InlineData("a: 1\n---\nb: 2", "it holds more than one document")]
    [InlineData("", "it is empty; {} stands for no keys")]
    [InlineData("../a: 1", "key ../a: no part of a key is empty, . or ..")]
    [InlineData("a//b: 1", "key a//b: no part of a key is empty, . or ..")]
    public void An_error_is_reported_with_its_location(string text, string message) =>
        Assert.StartsWith(message, Assert.Throws<FormatException>(() => SubtreeFile.Read("-", text)).Message, StringComparison.Ordinal);

    private static string RandomText(Random random, int maxPieces) =>
        string.Concat(Enumerable.Range(0, random.Next(maxPieces)).Select(_ => Pieces[random.Next(Pieces.Length)]));
}
