using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Clusters;

/// <summary>Queries <c>/netcd/members</c>.</summary>
public static class ClusterProgress
{
    /// <summary>Waits until the queried member lists the given member as a voter.</summary>
    public static Task WaitForVoterAsync(ProcessMember queried, string id) => Poll.UntilAsync(
        $"{id} is a voter as {queried.Name} sees it",
        async () => await RowAsync(queried, id) is { } row && $"{row["role"]}" == "voter" ? row : null,
        explain: queried.LogTail);

    /// <summary>Returns a member's row, or null if there is none.</summary>
    public static async Task<JsonNode?> RowAsync(ProcessMember queried, string id) =>
        (await queried.TryReadAsync("/netcd/members"))?["members"]?.AsArray().SingleOrDefault(row => $"{row?["id"]}" == id);
}
