using Google.Protobuf;
using Google.Protobuf.Collections;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Printing;
using Netcd.Ctl.V3.Keys;
using Netcd.GoText;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>The v3 <c>member</c> commands.</summary>
internal static class V3MemberCommands
{
    public static Command Group { get; } = new("member", "Membership related commands")
    {
        Arguments = "<subcommand>",
        Subcommands =
        [
            new("add", "Adds a member into the cluster")
            {
                Arguments = "<memberName> [options]",
                SurplusAdvice = static _ => "Give the member's URL with --peer-urls",
                Flags =
                [
                    new(FlagKind.Text, "peer-urls", "comma separated peer URLs for the new member."),
                    new(FlagKind.Switch, "learner", "indicates if the new member is raft learner"),
                ],
                Run = AddAsync,
            },
            new("remove", "Removes a member from the cluster") { Arguments = "<memberID>", Run = RemoveAsync },
            new("update", "Updates a member in the cluster")
            {
                Arguments = "<memberID> [options]",
                Flags = [new(FlagKind.Text, "peer-urls", "comma separated peer URLs for the updated member.")],
                Run = UpdateAsync,
            },
            new("list", "Lists all members in the cluster")
            {
                Description = """
                    When --write-out is set to simple, this command prints out comma-separated member lists for each endpoint.
                    The items in the lists are ID, Status, Name, Peer Addrs, Client Addrs, Is Learner.
                    """,
                Flags = [V3KeyCommands.ConsistencyFlag with { IsOfEtcd36 = true }],
                Run = ListAsync,
            },
            new("promote", "Promotes a non-voting member in the cluster")
            {
                Arguments = "<memberID>",
                Description = "Promotes a non-voting learner member to a voting one in the cluster.",
                Run = PromoteAsync,
            },
        ],
    };

    private static Task<int> ListAsync(Invocation call)
    {
        var request = new MemberListRequest { Linearizable = !V3KeyCommands.IsSerializable(call.Flags) };
        return V3Session.RunAsync(call, waitsForever: false, client => client.Members.ListAsync(request), list => Of(call, list));
    }

    private static Task<int> AddAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count > 0, "member name not provided");
        var urls = call.Arguments.Where(word => word.StartsWith("http", StringComparison.OrdinalIgnoreCase));
        V3Exit.Require(
            call.Arguments.Count == 1, $"too many arguments{string.Concat(urls.Select(url => $", did you mean --peer-urls={url}"))}");
        var request = new MemberAddRequest { PeerURLs = { PeerUrlsOf(call) }, IsLearner = call.Flags.Switch("learner") };
        return V3Session.RunAsync(call, waitsForever: false, client => client.Members.AddAsync(request), added => new V3Report(output =>
        {
            var name = call.Arguments[0];
            var cluster = added.Members.SelectMany(
                member => member.PeerURLs.Select(url => $"{(member.ID == added.Member.ID ? name : member.Name)}={url}"));
            var role = output.IsAtLeast36 && request.IsLearner ? " as learner" : "";
            output.Line($"Member {added.Member.ID,16:x} added{role} to cluster {added.Header.ClusterId,16:x}\n");
            output.Line($"ETCD_NAME={GoStrings.Quote(name)}");
            output.Line($"ETCD_INITIAL_CLUSTER={GoStrings.Quote(string.Join(',', cluster))}");
            output.Line($"ETCD_INITIAL_ADVERTISE_PEER_URLS={GoStrings.Quote(call.Flags.Text("peer-urls"))}");
            output.Line("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        })
        {
            Json = () => JsonOf(new V3Output(call), added.Header, added.Member, added.Members),
            Protobuf = added,
        });
    }

    private static Task<int> RemoveAsync(Invocation call)
    {
        var request = new MemberRemoveRequest { ID = IdOf(call) };
        return V3Session.RunAsync(
            call,
            waitsForever: false,
            client => client.Members.RemoveAsync(request),
            response => Changed(call, request.ID, "removed from", response, response.Header, response.Members));
    }

    private static Task<int> UpdateAsync(Invocation call)
    {
        var request = new MemberUpdateRequest { ID = IdOf(call), PeerURLs = { PeerUrlsOf(call) } };
        return V3Session.RunAsync(
            call,
            waitsForever: false,
            client => client.Members.UpdateAsync(request),
            response => Changed(call, request.ID, "updated in", response, response.Header, response.Members));
    }

    private static Task<int> PromoteAsync(Invocation call)
    {
        var request = new MemberPromoteRequest { ID = IdOf(call) };
        return V3Session.RunAsync(
            call,
            waitsForever: false,
            client => client.Members.PromoteAsync(request),
            response => Changed(call, request.ID, "promoted in", response, response.Header, response.Members));
    }

    private static ulong IdOf(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 1, "member ID is not provided");
        return GoStrings.ParseId(call.Arguments[0], problem => V3Exit.Usage($"bad member ID arg ({problem}), expecting ID in Hex"));
    }

    private static string[] PeerUrlsOf(Invocation call)
    {
        V3Exit.Require(call.Flags.Text("peer-urls").Length > 0, "member peer urls not provided");
        var urls = call.Flags.Text("peer-urls").Split(',');
        return urls.Select(url => GoUrl.ValidateMemberUrl(url.Trim())).FirstOrDefault(problem => problem.Length > 0) is { } invalid
            ? throw V3Exit.Error(V3Exit.Failure, invalid)
            : urls;
    }

    private static V3Report Changed(
        Invocation call, ulong id, string change, IMessage response, ResponseHeader header, IEnumerable<Member> members) =>
        new(output => output.Line($"Member {id,16:x} {change} cluster {header.ClusterId,16:x}"))
        {
            Json = () => JsonOf(new V3Output(call), header, added: null, members),
            Protobuf = response,
        };

    private static V3Report Of(Invocation call, MemberListResponse list) => V3Report.OfTable(new TextTable(
        ["ID", "Status", "Name", "Peer Addrs", "Client Addrs", "Is Learner"],
        [
            .. list.Members.Select(member => (string[])
            [
                $"{member.ID:x}", member.Name.Length > 0 ? "started" : "unstarted", member.Name, string.Join(',', member.PeerURLs),
                string.Join(',', member.ClientURLs), V3Output.Bool(member.IsLearner),
            ]),
        ])) with
    {
        Fields = output =>
        {
            output.Header(list.Header);
            foreach (var member in list.Members)
            {
                output.IdField("ID", member.ID);
                output.QuotedField("Name", member.Name);
                member.PeerURLs.ToList().ForEach(url => output.QuotedField("PeerURL", url));
                member.ClientURLs.ToList().ForEach(url => output.QuotedField("ClientURL", url));
                output.Field("IsLearner", member.IsLearner);
                output.Line("");
            }
        },
        Json = () => JsonOf(new V3Output(call), list),
        Protobuf = list,
    };

    private static GoJsonObject JsonOf(V3Output output, MemberListResponse list) => output is { IsHex: true, IsAtLeast37: false }
        ? HexJsonOf(list, output.IsAtLeast36 ? "clientURLs" : "clientURLS")
        : JsonOf(output, list.Header, added: null, list.Members);

    private static GoJsonObject JsonOf(V3Output output, ResponseHeader header, Member? added, IEnumerable<Member> members)
    {
        var isHex = output is { IsHex: true, IsAtLeast37: true };
        var json = isHex
            ? new GoJsonObject().Object("header", HexIdsOf(header).Number("revision", header.Revision).Number("raft_term", header.RaftTerm))
            : V3Report.JsonWith(header);
        return json.Object("member", added is null ? null : JsonOf(added, isHex))
            .List("members", members.Select(member => JsonOf(member, isHex)));
    }

    private static GoJsonObject HexIdsOf(ResponseHeader header) =>
        new GoJsonObject().Text("cluster_id", $"{header.ClusterId:x}").Text("member_id", $"{header.MemberId:x}");

    private static GoJsonObject JsonOf(Member member, bool isHex) => new GoJsonObject()
        .Always("ID", isHex ? $"{member.ID:x}" : member.ID)
        .Text("name", member.Name).List("peerURLs", member.PeerURLs)
        .List("clientURLs", member.ClientURLs).Flag("isLearner", member.IsLearner);

    /// <summary>Up to 3.6, only a list has hexadecimal IDs, and it has a layout of its own.</summary>
    private static GoJsonObject HexJsonOf(MemberListResponse list, string clientUrlsName) => new GoJsonObject()
        .Object("header", HexIdsOf(list.Header).Always("raft_term", list.Header.RaftTerm))
        .List("members", list.Members.Select(member => new GoJsonObject()
            .Text("ID", $"{member.ID:x}").Always("name", member.Name)
            .Always("peerURLs", UrlsOrNull(member.PeerURLs)).Always(clientUrlsName, UrlsOrNull(member.ClientURLs))));

    private static RepeatedField<string>? UrlsOrNull(RepeatedField<string> urls) => urls.Count > 0 ? urls : null;
}
