using System.Text.Json;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>What a backup contains.</summary>
/// <param name="Directory">The backup.</param>
/// <param name="V2Keys">The number of v2 keys, including hidden ones.</param>
/// <param name="V3">The v3 data in the backup's <c>db</c>; null if it has none.</param>
/// <param name="V3Requests">The v3 requests in the backup's log, which a member applies on top of that.</param>
/// <param name="OmitsV3">Whether v3 data was left out on request.</param>
internal sealed record BackupSummary(string Directory, int V2Keys, V3Contents? V3, int V3Requests, bool OmitsV3)
{
    public override string ToString()
    {
        var requests = Pluralizer.Of(V3Requests, "v3 request", "v3 requests");
        return $"Saved to {Directory}: {Pluralizer.Of(V2Keys, "v2 key", "v2 keys")}; " + (V3, V3Requests) switch
        {
            _ when OmitsV3 => "NOT the v3 data. Save that with \"netcdctl snapshot save FILE\".",
            (null, 0) => "the member has no v3 data.",
            (null, _) => $"all v3 data, as {requests} in the log.",
            (_, 0) => $"{V3}.",
            _ => $"{V3}; and the {requests} since then.",
        };
    }

    public void Write(Utf8JsonWriter json)
    {
        json.WriteString("directory", Directory);
        json.WriteNumber("v2Keys", V2Keys);
        V3?.Write(json);
        json.WriteNumber("laterV3Requests", V3Requests);
        json.WriteBoolean("omitsV3", OmitsV3);
    }
}
