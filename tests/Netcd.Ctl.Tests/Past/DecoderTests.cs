using System.Text;
using Netcd.Ctl.Tests.Undo.Kubernetes;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tests.Past;

/// <summary>The Kubernetes scenario <c>past</c> also compares every kind with real samples, and with a real API server.</summary>
public sealed class DecoderTests
{
    private const string Head = """{"apiVersion":"example.com/v1","kind":"Db","metadata":{},"spec":""";

    [Fact]
    public void Protobuf_appears_as_kubectl_prints_it_and_unknown_fields_by_number()
    {
        var probe = Fields((1, Fields((2, Fields((2, Fields((1, 1), (3, "http"))))))), (2, 0));
        var container = Fields((1, "app"), (5, ""), (8, Fields((1, TestObjects.Entry("cpu", Fields((1, "2")))))), (10, probe));
        var pod = Fields(
            (1, Fields((1, "web"), (2, ""), (8, Fields((1, 1_700_000_000))), (10, 0))),
            (2, Fields((2, container), (11, 0), (900, Fields((1, "a"), (2, 5))), (901, 1), (901, 2))), (3, Fields((1, ""))));

        Assert.Equal(
            """
            apiVersion: v1
            kind: Pod
            metadata:
              creationTimestamp: "2023-11-14T22:13:20Z"
              deletionGracePeriodSeconds: 0
              name: web
              resourceVersion: "7"
            spec:
              containers:
              - livenessProbe:
                  httpGet:
                    port: http
                name: app
                resources:
                  limits:
                    cpu: "2"
              field 900:
                field 1: a
                field 2: 5
              field 901:
              - 1
              - 2
            status: {}

            """,
            Show(pod.Encode("pods", isJson: false)));
    }

    [Fact]
    public void An_unknown_kind_has_its_metadata_by_name() => Assert.Equal(
        "apiVersion: new.k8s.io/v1\nfield 2: text\nkind: Thing\nmetadata:\n  name: a\n  resourceVersion: \"7\"\n",
        Show(Fields((1, Fields((1, "a"))), (2, "text")).Encode(isJson: false, "new.k8s.io/v1", "Thing")));

    [Theory]
    [InlineData("\"no\"", " \"no\"")]
    [InlineData("\"1_000\"", " \"1_000\"")]
    [InlineData("\"2024-01-02\"", " \"2024-01-02\"")]
    [InlineData("\"1.2.3\"", " 1.2.3")]
    [InlineData("\"it's: so\"", " 'it''s: so'")]
    [InlineData("\"a\\nb\\n\"", " |\n  a\n  b")]
    [InlineData("\"\\u001b[2J\\t\\u009b\"", " \"\\e[2J\\t\\x9B\"")]
    [InlineData("[1.5,1234567.5,3.0,9007199254740993,null]", "\n- 1.5\n- 1.2345675e+06\n- 3\n- 9007199254740993\n- null")]
    [InlineData("{\"a10\":[],\"aB\":{},\"a9\":true,\"a_\":\"\"}", "\n  a_: \"\"\n  a9: true\n  a10: []\n  aB: {}")]
    public void JSON_and_CBOR_have_the_quotes_and_the_order_of_kubectl(string json, string yaml) => Assert.All(
        [Encoding.UTF8.GetBytes($"{Head}{json}}}"), TestObjects.Cbor($"{Head}{json}}}")],
        value => Assert.EndsWith($"\nspec:{yaml}\n", Show(value), StringComparison.Ordinal));

    [Theory]
    [InlineData("v1beta2", "v1", "v1")]
    [InlineData("v1beta2", "v1beta2", "v1beta2")]
    [InlineData("v1beta1", "v1", "v1beta1")] // It has other fields.
    public void A_beta_version_appears_as_the_equal_stable_one_that_a_client_has_used(string stored, string used, string shown) =>
        Assert.StartsWith(
            $"apiVersion: resource.k8s.io/{shown}\n",
            Show(Fields((1, Fields((17, Fields((3, $"resource.k8s.io/{used}"))))))
                .Encode(isJson: false, $"resource.k8s.io/{stored}", "ResourceClaim")),
            StringComparison.Ordinal);

    [Fact]
    public void The_claim_templates_of_a_stateful_set_have_their_type() => Assert.EndsWith(
        "  volumeClaimTemplates:\n  - apiVersion: v1\n    kind: PersistentVolumeClaim\n",
        Show(Fields((2, Fields((4, Fields())))).Encode("statefulsets", isJson: false)), StringComparison.Ordinal);

    [Fact]
    public void A_resource_definition_appears_in_the_version_that_is_served() => Assert.EndsWith(
        """
        spec:
          versions:
          - additionalPrinterColumns:
            - jsonPath: .a
            name: v1
            schema:
              openAPIV3Schema: {}

        """,
        Show("""
            {"kind":"CustomResourceDefinition","apiVersion":"apiextensions.k8s.io/v1beta1","metadata":{},"spec":{"version":"v1",
            "versions":[{"name":"v1"}],"validation":{"openAPIV3Schema":{}},"additionalPrinterColumns":[{"JSONPath":".a"}],
            "preserveUnknownFields":false}}
            """u8.ToArray()),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("k8s:enc:aesgcm:v1:key1:\u00ff", "encrypted at rest with aesgcm:v1:key1")]
    [InlineData("\u001f\u008b\b\0", "compressed with gzip")]
    [InlineData("k8s\0\u001a\u0004zstd", "compressed with zstd")]
    [InlineData("k8s\0", "damaged: invalid protobuf: the envelope lacks the kind or the object")]
    [InlineData("{\"kind\":\"Secret\",\"apiVersion\":\"v1\",\"data\":{\"a\":\"c2Vj", "damaged: invalid JSON")]
    [InlineData("\u00d9\u00d9\u00f7\u00a1", "damaged: invalid CBOR")]
    [InlineData("{\"kind\":\"of cake\"}", null)]
    [InlineData("{\"text\":\"apiVersion\"", null)]
    public void What_cannot_be_shown_is_called_what_it_is(string value, string? problem) =>
        Assert.Equal(problem, Show(Encoding.Latin1.GetBytes(value)));

    [Fact]
    public void Depth_and_size_have_limits()
    {
        Assert.Equal("nested more than 200 levels deep", Show(Encoding.UTF8.GetBytes(Head + new string('[', 100_000))));
        Assert.Equal("nested more than 200 levels deep", Show([0xd9, 0xd9, 0xf7, .. Enumerable.Repeat<byte>(0x81, 100_000)]));
        Assert.Equal("too large to show", Show(Encoding.UTF8.GetBytes($"{Head}{new string('[', 190)}\"{new string(' ', 100_000)}\"")));
    }

    [Theory]
    [InlineData(3_000, 1)]
    [InlineData(1, 100_000)]
    public void The_copies_of_a_shared_schema_count_towards_the_limit(int parts, int letters)
    {
        var schema = string.Join(',', Enumerable.Repeat($"\"{new string('a', letters)}\"", parts));

        Assert.EndsWith("a\n", Show(Definition(versions: 3)), StringComparison.Ordinal);
        Assert.Equal("too large to show", Show(Definition(versions: 3_000)));

        byte[] Definition(int versions) => Encoding.UTF8.GetBytes($$$"""
            {"apiVersion":"apiextensions.k8s.io/v1beta1","kind":"CustomResourceDefinition","metadata":{},
            "spec":{"versions":[{{{string.Join(',', Enumerable.Repeat("{}", versions))}}}],"validation":[{{{schema}}}]}}
            """);
    }

    [Theory]
    [InlineData("""{"kind":"Secrat","apiVersion":"v1","metadata":{},"data":{"a":"b2xk"}}""")]
    [InlineData("""{"kind":"Secret","apiVersiom":"v1","metadata":{},"data":{"a":"b2xk"}}""")]
    [InlineData("""{"kind":"Secret","apiVersion":"v1","metadatb":{},"data":{"a":"b2xk"}}""")]
    [InlineData("""["kind":"Secret","apiVersion":"v1","metadata":{},"data":{"a":"b2xk"}}""")]
    public void The_key_tells_a_damaged_Secret(string value) => Assert.Matches(
        @"^(?s)(?!.*b2xk).*(\*\*\*|damaged)",
        ComparedValues.Of(default, Encoding.UTF8.GetBytes(value), showsSecrets: false, "/registry/secrets/prod/db").After.ToText());

    [Fact]
    public void A_change_that_the_decoder_rounds_away_is_still_a_difference()
    {
        var compared = ComparedValues.Of(
            Encoding.UTF8.GetBytes(Head + "18446744073709551616}"), Encoding.UTF8.GetBytes(Head + "18446744073709551617}"), false);

        Assert.Equal($"{compared.Before.ToText()}# stored in other bytes, which read the same\n", compared.After.ToText());
    }

    [Fact]
    public void A_noncharacter_is_escaped() =>
        Assert.Contains("\"a\\uFFFE\\uFFFF\"", Show(Encoding.UTF8.GetBytes(Head + "\"a\ufffe\uffff\"}")), StringComparison.Ordinal);

    [Fact]
    public void A_comparison_masks_each_value_of_a_Secret_and_each_annotation()
    {
        var masked = ComparedValues.Of(Secret("b2xk"), Secret("bmV3"), showsSecrets: false);

        Assert.Equal(
            """
            apiVersion: v1
            data:
              password: '*** (after)'
              user: '***'
            kind: Secret
            metadata:
              annotations:
                kubectl.kubernetes.io/last-applied-configuration: '*** (after)'
                openshift.io/token-secret.value: '***'

            """,
            masked.After.ToText());
        Assert.Equal(masked.After.ToText()?.Replace("after", "before", StringComparison.Ordinal), masked.Before.ToText());
        Assert.Contains("b2xk", ComparedValues.Of(Secret("b2xk"), default, showsSecrets: true).Before.ToText(), StringComparison.Ordinal);

        static byte[] Secret(string password) => Encoding.UTF8.GetBytes($$$"""
            {"apiVersion":"v1","kind":"Secret","data":{"password":"{{{password}}}","user":"YQ=="},
            "metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{{{password}}}",
            "openshift.io/token-secret.value":"token"},"managedFields":[{}]}}
            """);
    }

    private static Manifest Fields(params (int Number, object Value)[] fields) =>
        new([.. fields.Select(static field => (field.Number, "", (object?)field.Value))]);

    private static string? Show(byte[] value) =>
        new EncodedValue(value).Decode(out var problem)?.ToYaml(revision: 7, withManagedFields: false) ?? problem;
}
