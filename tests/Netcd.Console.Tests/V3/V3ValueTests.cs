using Microsoft.Playwright;
using Netcd.Console.Tests.Browsing;
using static Microsoft.Playwright.Assertions;
using static Netcd.Console.Tests.Browsing.V3TestClient;

namespace Netcd.Console.Tests.V3;

[Collection(BrowserCollection.Name)]
public sealed class V3ValueTests(BrowserFixture browser)
{
    /// <summary>Shows a value, and returns its text with each token as <c>«kind text»</c>.</summary>
    private const string HighlightScript = """
        async ([value, form]) => {
          const shown = [await (await import('./keys/value-forms.js')).show(value, form)].flat().find((one) => one.matches('pre'));
          return [...shown.childNodes].map((node) => node.data ?? `«${node.className.replace('token-', '')} ${node.innerText}»`).join('');
        }
        """;

    private static readonly (string Form, string Value, string Expected)[] Highlights =
    [
        ("json", """{"a\":":-1.5e3}""", "{\n  «name \"a\\\":\"»: «number -1.5e3»\n}"),
        ("json", """["true 1",null]""", "[\n  «string \"true 1\"»,\n  «literal null»\n]"),
        ("json", "\"\u202e\"", "«string \"\\u202e\"»"),
        ("json", "{,}", "{,}"),
        ("yaml", "a: 1 # one\r\n'b': \"# 2\"\r\n", "«name a»: «number 1» «comment # one»\n«name 'b'»: «string \"# 2\"»\n"),
        ("yaml", "a: | # c\n  b: 1\n  # d\ne: x#y", "«name a»: | «comment # c»\n«string   b: 1\n  # d\n»«name e»: «string x#y»"),
        ("yaml", "- &x {a: ~, b}\n- c: *x\n  d:\n  e: ''",
            "- &x {«name a»: «literal ~», «name b»}\n- «name c»: *x\n  «name d»:\n  «name e»: «string ''»"),
        ("yaml", "a: http://b:80\n---\n[1.0.0]", "«name a»: «string http://b:80»\n---\n[«string 1.0.0»]"),
        ("yaml", "a: [", "a: ["),
    ];

    [Fact]
    public Task JSON_and_YAML_are_highlighted_and_stay_text() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("config", "# Settings\nlogo: <img src=x>");
        await session.OpenAsync("v3/keys?key=config");
        await Expect(session.ValuePanel.Locator("pre *")).ToHaveTextAsync(["# Settings", "logo", "<img src=x>"]);

        foreach (var (form, value, expected) in Highlights)
        {
            Assert.Equal(expected, await session.Page.EvaluateAsync<string>(HighlightScript, new[] { value, form }));
        }

        // A value that is cut within a token.
        var large = $"\"{new string('x', 100_000)}\"";
        Assert.Equal($"«string {large[..100_000]}»", await session.Page.EvaluateAsync<string>(HighlightScript, new[] { large, "json" }));
    });

    [Fact]
    public Task Kubernetes_objects_appear_as_kubectl_prints_them_and_their_history_masks_secrets() => browser.VisitAsync(async session =>
    {
        await session.V3.PutAsync("a", Secret("\u00ff", manager: "helm"));
        var revision = await session.V3.PutAsync("a", Secret("\u00c3\u00bf", manager: "kubectl"));
        await session.V3.PutAsync("b", """{"apiVersion":"example.org/v1","kind":"Widget","metadata":{"name":"blue"}}""");
        await session.V3.PutAsync("c", "k8s:enc:aescbc:v1:key1:\u00ff");
        await session.V3.PutAsync("d", "k8s\0\n\u00ff\u00ff");
        await session.V3.PutAsync("e", "\u00d9\u00d9\u00f7\u00a3JapiVersionBv1DkindBDbHmetadata\u00a0");

        await session.OpenAsync("v3/keys?key=a");

        await Expect(session.Tree.Locator(".preview")).ToHaveTextAsync(
            ["Secret shop/db", "Widget blue", "Kubernetes object, encrypted at rest", "binary, 7 B", "Kubernetes object in CBOR"]);
        await Expect(session.Main.Locator(".facts").First.Locator("dd")).ToHaveTextAsync(["Secret", "shop/db", "v1"]);
        await Expect(session.ValuePanel).ToHaveTextAsync($"""
            apiVersion: v1
            data:
              password: w78=
            kind: Secret
            metadata:
              field 99: later
              name: db
              namespace: shop
              resourceVersion: "{revision}"
            """);

        await session.Main.GetByRole(AriaRole.Tab, new() { Name = "History" }).ClickAsync();
        await Expect(session.ValuePanel.Locator(".differs td")).ToHaveTextAsync(["password: '*** (before)'", "password: '*** (after)'"]);

        foreach (var (key, text) in new[] { ("d", "# damaged: invalid protobuf"), ("e", "kind: Db") })
        {
            await session.OpenAsync($"v3/keys?key={key}");
            await session.Main.GetByRole(AriaRole.Tab, new() { Name = "Kubernetes" }).ClickAsync();
            await Expect(session.ValuePanel).ToContainTextAsync(text);
        }

        static string Secret(string password, string manager) => KubernetesObject(
            "Secret", "shop", "db", Field(17, Field(1, manager)) + Field(99, "later"), Field(2, Field(1, "password") + Field(2, password)));
    });
}
