using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Kubernetes;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Ctl.Tests.Past;

/// <summary>Who has changed an object, the patch of a change, and label selectors. The JSON has single quotes.</summary>
public sealed class ObjectChangeTests
{
    /// <summary>An entry is a manager, the second of its time, and perhaps a subresource.</summary>
    [Theory]
    [InlineData("", "helm@1", "helm")]
    [InlineData("", "helm@1 kcm@2/status", "")] // No creation writes two entries.
    [InlineData("helm@1", "helm@1 edit@5", "edit")]
    [InlineData("helm@1 edit@5", "helm@9", "helm")]
    [InlineData("helm@1", "helm@1 kubectl@/scale", "kubectl")]
    [InlineData("helm@1", "helm@1", "")] // It may only have removed a field.
    [InlineData("helm@1 edit@5", "helm@1 old@3", "")] // An undo has brought an entry back.
    [InlineData("helm@9", "helm@1 kubectl@/scale", "")]
    public void One_write_names_its_manager_only_if_that_is_certain(string before, string after, string expected) => Assert.Equal(
        expected, string.Concat(FieldManagers.OfWrite(before == "" ? null : Managed(before), Managed(after), time: null)));

    [Fact]
    public void A_write_long_after_its_entry_names_nobody() =>
        Assert.Empty(FieldManagers.OfWrite(before: null, Managed("helm@1"), DateTimeOffset.UnixEpoch.AddHours(1)));

    [Theory]
    [InlineData("'spec':{'a':2,'b':1}", "set edit")]
    [InlineData("'spec':{'a':1,'b':1},'status':{}", "kcm")]
    [InlineData("'spec':{'a':2}", "")] // Anybody may have removed b.
    public void Several_writes_name_the_managers_of_what_differs(string fields, string expected) => Assert.Equal(
        expected,
        string.Join(' ', FieldManagers.OfWrites(
            Managed("helm@1", "'spec':{'a':1,'b':1}"), Managed("helm@1 edit@7 set@5 kcm@8/status", fields))));

    [Fact]
    public void A_patch_tests_each_old_value_and_leaves_the_rest_to_the_cluster() => Assert.Equal(
        """
        [
        {"op":"test","path":"/metadata/labels/a~1b","value":"\u003c\u0026é\n"},
        {"op":"remove","path":"/metadata/labels/a~1b"},
        {"op":"test","path":"/spec/containers/1/name","value":"web"},
        {"op":"test","path":"/spec/containers/1/image","value":"2"},
        {"op":"replace","path":"/spec/containers/1/image","value":"1"},
        {"op":"test","path":"/spec/paused","value":null},
        {"op":"add","path":"/spec/paused","value":true}
        ]
        """,
        string.Join('\n', new JsonPatch(
            Read("'generation':2,'labels':{'a/b':'<&é\\n'},'annotations':{'kubectl.kubernetes.io/last-applied-configuration':'2'}",
                "'spec':{'containers':[{'name':'log'},{'name':'web','image':'2'}]},'status':{'ready':1}"),
            Read("'generation':1", "'spec':{'paused':true,'containers':[{'name':'log'},{'name':'web','image':'1'}]}")).ToLines()));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_patch_turns_any_object_into_any_other(int seed)
    {
        var random = new Random(seed);
        for (var round = 0; round < 500; round++)
        {
            var (from, to) = (Read("", $"'spec':{Any(depth: 0)}"), Read("", $"'spec':{Any(depth: 0)}"));
            var tree = from.Tree.DeepClone();
            foreach (var operation in JsonNode.Parse(string.Concat(new JsonPatch(from, to).ToLines()))!.AsArray())
            {
                Apply(tree, $"{operation!["op"]}", $"{operation["path"]}".Split('/')[1..], operation["value"]?.DeepClone());
            }

            Assert.True(JsonNode.DeepEquals(to.Tree, tree), $"{from.Tree} to {to.Tree}");
        }

        string Any(int depth) => random.Next(depth, 4) switch
        {
            0 => $"{{{string.Join(',', Some("a", "~1", "b/c").Select(name => $"'{name}':{Any(depth + 1)}"))}}}",
            1 => $"[{string.Join(',', Some("x", "y", "z").Select(name => $"{{'name':'{name}','v':{Any(depth + 1)}}}"))}]",
            2 => $"[{string.Join(',', Some("1", "2"))}]",
            _ => $"{random.Next(2)}",
        };

        IEnumerable<string> Some(params string[] all) => all.Where(_ => random.Next(3) > 0).OrderBy(_ => random.Next(5) == 0);
    }

    [Theory]
    [InlineData("app=web", true)]
    [InlineData("app == web, n>1,n<3", true)]
    [InlineData("app!=web", false)]
    [InlineData("tier!=db,!tier,app", true)]
    [InlineData("app in (db, web),tier notin (db)", true)]
    [InlineData("app=", false)]
    [InlineData("tier in (db,web)", false)]
    [InlineData("", null)]
    [InlineData("app=web,", null)]
    [InlineData("app in (web", null)]
    [InlineData("app=web=db", null)]
    public void A_selector_means_what_it_does_in_kubectl(string text, bool? matches)
    {
        var labels = new Dictionary<string, string> { ["app"] = "web", ["n"] = "2" };
        if (matches is null)
        {
            Assert.Throws<CommandException>(() => new LabelSelector(text));
        }
        else
        {
            Assert.Equal(matches, new LabelSelector(text).Matches(labels));
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_list_of_requirements_holds_if_each_does(int seed)
    {
        string[] all = ["a=1", "a!=1", "b", "!b", "a in (1,2)", "b notin (1, 2)", "a>1"];
        var random = new Random(seed);
        for (var round = 0; round < 300; round++)
        {
            var parts = random.GetItems(all, random.Next(1, 4));
            var labels = random.GetItems(["a", "b", "c"], 2).Distinct().ToDictionary(static name => name, _ => $"{random.Next(1, 4)}");
            Assert.Equal(
                parts.All(part => new LabelSelector(part).Matches(labels)), new LabelSelector(string.Join(',', parts)).Matches(labels));
        }
    }

    private static void Apply(JsonNode parent, string operation, string[] path, JsonNode? value)
    {
        var name = path[0].Replace("~1", "/", StringComparison.Ordinal).Replace("~0", "~", StringComparison.Ordinal);
        var position = parent is JsonArray ? int.Parse(name, CultureInfo.InvariantCulture) : -1;
        var child = position < 0 ? parent[name] : parent[position];
        Action act = (operation, parent) switch
        {
            _ when path.Length > 1 => () => Apply(child!, operation, path[1..], value),
            ("test", _) => () => Assert.True(JsonNode.DeepEquals(child, value)),
            ("remove", JsonArray items) => () => items.RemoveAt(position),
            ("remove", _) => () => Assert.True(parent.AsObject().Remove(name)),
            _ => () => parent[name] = value,
        };
        act();
    }

    private static KubernetesObject Managed(string entries, string fields = "'spec':{}") => Read(
        $"'managedFields':[{string.Join(',', entries.Split(' ').Select(static entry => entry.Split('@', '/')).Select(static parts =>
            $"{{'manager':'{parts[0]}','subresource':'{parts.ElementAtOrDefault(2)}'"
                + (parts[1] == "" ? "}" : $",'time':'1970-01-01T00:00:0{parts[1]}Z'}}")))}]",
        fields);

    private static KubernetesObject Read(string metadata, string fields) => new EncodedValue(Encoding.UTF8.GetBytes(
        $"{{'apiVersion':'v1','kind':'A','metadata':{{{metadata}}},{fields}}}".Replace('\'', '"'))).Decode(out _)!;
}
