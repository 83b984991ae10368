using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Ctl.Tests.Undo.Kubernetes;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Schema;
using Netcd.Kubernetes.Showing;
using YamlDotNet.RepresentationModel;

namespace Netcd.Ctl.Tests.Past;

public sealed class DecoderPropertyTests
{
    private static readonly string[] Words =
        ["a", " ", "\n", ": ", " #", "- ", "'", "\"", "1", "no", "ü", "😀", "\t", "\r", "\u001b", "\u0085", "\u009b", "\\", "longer text "];

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Every_kind_of_the_table_shows_each_text_that_it_stores_also_in_unknown_fields(int seed)
    {
        var random = new Random(seed);
        foreach (var (name, type) in ApiType.All.Where(static one => one.Value.FindField("metadata") is not null))
        {
            var texts = new List<string>();
            var dot = name.LastIndexOf('.');

            var decoded = new EncodedValue(Message(random, type, texts).Encode(isJson: false, name[..dot], name[(dot + 1)..]))
                .Decode(out var problem);

            Assert.Null(problem);
            var json = decoded!.Tree.ToJsonString();
            Assert.All(texts, text => Assert.Contains($"\"{text}\"", json, StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void YAML_keeps_each_text_and_has_no_control_character_whether_it_comes_from_JSON_or_CBOR(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 500; round++)
        {
            var key = string.Concat(random.GetItems(Words, random.Next(4)));
            var text = string.Concat(random.GetItems(Words, random.Next(20)));
            var json = $$$"""{"apiVersion":"v1","kind":"A","metadata":{},"spec":{{{new JsonObject { [key] = text }.ToJsonString()}}}}""";

            var yaml = Show(Encoding.UTF8.GetBytes(json))!;

            Assert.Equal(yaml, Show(TestObjects.Cbor(json)));
            Assert.DoesNotMatch(@"[\p{Cc}-[\n]]", yaml);
            var stream = new YamlStream();
            stream.Load(new StringReader(yaml));
            var (readKey, readText) = Assert.Single(((YamlMappingNode)stream.Documents[0].RootNode["spec"]).Children);
            Assert.Equal((key, text), ($"{readKey}", $"{readText}"));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void No_damage_makes_the_decoder_throw(int seed)
    {
        const string Json = """{"apiVersion":"v1","kind":"Secret","metadata":{"annotations":{"a":"b"}},"data":{"a":[1,2.5,true,null]}}""";
        var random = new Random(seed);
        byte[][] values =
        [
            TestObjects.Deployment("web", "app:1"), TestObjects.Secret("db", "x"), Encoding.UTF8.GetBytes(Json), TestObjects.Cbor(Json),
            Message(random, ApiType.All["v1.Service"], []).Encode("services", isJson: false),
        ];
        var shown = 0;
        for (var round = 0; round < 2500; round++)
        {
            var whole = values[round % values.Length];
            var bytes = whole[..(round % 7 == 0 ? random.Next(1, whole.Length) : whole.Length)];
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);

            if (new EncodedValue(bytes).Decode(out _) is { } decoded)
            {
                Assert.DoesNotMatch(@"[\p{Cc}-[\n]]", ComparedValues.Of(whole, bytes, showsSecrets: false).After.ToText());
                Assert.NotEmpty(ApplyManifest.Of(decoded, static _ => false).Yaml);
                shown++;
            }
        }

        Assert.InRange(shown, 250, 2250);
    }

    private static string? Show(byte[] value) => new EncodedValue(value).Decode(out _)?.ToYaml(revision: 1, withManagedFields: true);

    /// <summary>Sets about half of the fields, and one that no type has.</summary>
    private static Manifest Message(Random random, ApiType type, List<string> texts)
    {
        return new(
        [
            .. type.Fields.Where(_ => random.Next(2) == 0).Select(field =>
                (field.Number, "", (object?)(field.Shape == FieldShape.Map ? TestObjects.Entry(Text(), Value(field)) : Value(field)))),
            (1000 + random.Next(100_000), "", Text()),
        ]);

        object Value(ApiField field) => field.Type switch
        {
            "string" => Text(),
            "int" or "bool" => random.Next(-1, 2),
            "bytes" => new byte[] { 255 },
            "Time" or "MicroTime" => new Manifest((1, "", random.Next())),
            "Quantity" or "Strings" => new Manifest((1, "", Text())),
            "IntOrString" => new Manifest((1, "", 1), (3, "", Text())),
            "FieldsV1" or "RawExtension" => new Manifest((1, "", Encoding.UTF8.GetBytes($"[\"{Text()}\"]"))),
            var other => Message(random, ApiType.All[other], texts),
        };

        string Text()
        {
            texts.Add(string.Create(CultureInfo.InvariantCulture, $"text{texts.Count}"));
            return texts[^1];
        }
    }
}
