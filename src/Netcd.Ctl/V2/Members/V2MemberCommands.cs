using System.Text.Json;
using Netcd.Client;
using Netcd.Client.Members;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.V2.Members;

/// <summary>The <c>member</c> commands, which list and change the members of the cluster.</summary>
internal static class V2MemberCommands
{
    public static Command Group { get; } = new("member", "member add, remove and list subcommands")
    {
        Subcommands =
        [
            new("list", "enumerate existing cluster members") { Arguments = " ", Run = ListAsync },
            new("add", "add a new member to the etcd cluster") { Arguments = "<name> <peerURL>", Run = AddAsync },
            new("remove", "remove an existing member from the etcd cluster") { Arguments = "<memberID>", Run = RemoveAsync },
            new("update", "update an existing member in the etcd cluster") { Arguments = "<memberID> <peerURLs>", Run = UpdateAsync },
        ],
    };

    private static Task<int> ListAsync(Invocation call)
    {
        V2AdminCommandRunner.CheckArguments(call, count: 0, "No arguments accepted");
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            var members = await client.Members.ListAsync(token);
            var leader = await LeaderAsync(call, client, token);
            if (call.WantsJson)
            {
                JsonLine.Print(
                    call.Console.Output, json => json.WriteObjects("members", members, member => Write(json, member, leader.Id)));
                return;
            }

            foreach (var member in members)
            {
                var peers = string.Join(',', member.PeerUrls);
                call.Console.Output.WriteLine(member.Name.Length == 0
                    ? $"{member.Id}[unstarted]: peerURLs={peers}"
                    : $"{member.Id}: name={member.Name} peerURLs={peers} clientURLs={string.Join(',', member.ClientUrls)} " +
                        $"isLeader={(member.Id == leader.Id ? "true" : "false")}");
            }
        });
    }

    private static void Write(Utf8JsonWriter json, ClusterMember member, string leader)
    {
        json.WriteString("id", member.Id);
        json.WriteString("name", member.Name);
        json.WriteTexts("peerURLs", member.PeerUrls);
        json.WriteTexts("clientURLs", member.ClientUrls);
        json.WriteBoolean("isLeader", member.Id == leader);
    }

    private static async Task<ClusterMember> LeaderAsync(Invocation call, NetcdClient client, CancellationToken cancellationToken)
    {
        try
        {
            return await client.Members.GetLeaderAsync(cancellationToken);
        }
        catch (NetcdException problem)
        {
            throw new CommandException(ExitCode.BadArguments, $"Failed to get leader:  {FailureMessages.Format(call, problem)}");
        }
    }

    private static Task<int> AddAsync(Invocation call)
    {
        V2AdminCommandRunner.CheckArguments(call, count: 2, "Provide a name and a single member peerURL");
        var name = call.Arguments[0];
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            var added = await client.Members.AddAsync([call.Arguments[1]], token);
            var output = call.Console.Output;
            var members = await client.Members.ListAsync(token);
            var cluster = members.SelectMany(member =>
                member.PeerUrls.Select(url => $"{(member.Id == added.Id ? name : member.Name)}={url}"));
            if (call.WantsJson)
            {
                JsonLine.Print(output, json =>
                {
                    json.WriteString("id", added.Id);
                    json.WriteString("ETCD_NAME", name);
                    json.WriteString("ETCD_INITIAL_CLUSTER", string.Join(',', cluster));
                    json.WriteString("ETCD_INITIAL_CLUSTER_STATE", "existing");
                });
                return;
            }

            output.WriteLine($"Added member named {name} with ID {added.Id} to cluster");
            output.WriteLine();
            output.WriteLine($"ETCD_NAME=\"{name}\"");
            output.WriteLine($"ETCD_INITIAL_CLUSTER=\"{string.Join(',', cluster)}\"");
            output.WriteLine("ETCD_INITIAL_CLUSTER_STATE=\"existing\"");
        });
    }

    private static Task<int> RemoveAsync(Invocation call)
    {
        V2AdminCommandRunner.CheckArguments(call, count: 1, "Provide a single member ID");
        var id = call.Arguments[0];
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            var members = await client.Members.ListAsync(token);
            if (members.FirstOrDefault(member => member.Name == id) is { } named)
            {
                call.Console.Errors.WriteLine(
                    $"Found a member named {named.Name}; if this is correct, please use its ID, eg:\n\tetcdctl member remove {named.Id}\n" +
                    "For more details, read the documentation at " +
                    "https://github.com/etcd-io/etcd/blob/master/Documentation/runtime-configuration.md#remove-a-member\n");
            }

            if (members.All(member => member.Id != id))
            {
                throw new CommandException(ExitCode.BadArguments, $"Couldn't find a member in the cluster with an ID of {id}.");
            }

            await client.Members.RemoveAsync(id, token);
            V2AdminCommandRunner.Confirm(call, $"Removed member {id} from cluster");
        });
    }

    private static Task<int> UpdateAsync(Invocation call)
    {
        V2AdminCommandRunner.CheckArguments(
            call, count: 2, "Provide an ID and a list of comma separated peerURL (0xabcd http://example.com,http://example1.com)");
        return V2AdminCommandRunner.RunAsync(call, async (client, token) =>
        {
            await client.Members.UpdateAsync(call.Arguments[0], call.Arguments[1].Split(','), token);
            V2AdminCommandRunner.Confirm(call, $"Updated member with ID {call.Arguments[0]} in cluster");
        });
    }
}
