using System.IO.Enumeration;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Knows which options cannot work for which workloads.</summary>
internal static class Refusals
{
    private const string V3 = "v3*,cloud*,flood*,disk*,repair,restore*,crowd,costs,kubeday";
    private const string OfThree = "c*,failover,restart,v3catchup,v3trial,disk*,repair,kubeday";

    /// <summary>Returns why a workload cannot run with these options, or null.</summary>
    public static string? Find(string workload, LoadTestOptions options)
    {
        var commands = options.Commands;
        var (isOfThree, isV3) = (Is(OfThree), Is(V3));
        var cachedMB = 1.1 * Math.Min(128, (options.IsAlone ? options.HeapMiB / 16 : null) ?? 128);
        return Refuse(isOfThree && options.Given.Contains("--members") && options.MemberCount == 1, "--members", "it needs three")
            ?? Refuse(!isOfThree && options.MemberCount == 1, "--round-trip,--followers", "one member has no peers; add --members 3")
            ?? Refuse(Is("startup,v3scale,v3takeover") && options.MemberCount > 1, "--members", "it times the starts of one member")
            ?? Refuse(!isV3, "--users", "those are users of v3; auth64 has users of v2")
            ?? Refuse(Is("v3auth64,v3login"), "--users", "it sets up its own")
            ?? Refuse(Is("v3trial"), "--followers", "the voters are etcd members")
            ?? Refuse(Is("v3takeover"), "--users,--backup", "it starts on the directory of another cluster")
            ?? Refuse(Is("v3scale") && options.Steps.Contains("restore"), "--backup", "the step restore leaves the backup's history")
            ?? Refuse(Is("flood*"), "--mtls,--users", "h2load has no client certificate")
            ?? Refuse(Is("repair") && options.Megabytes <= cachedMB, "--mb", $"up to {cachedMB:0} MB, reads never meet a damaged file")
            ?? Refuse(Is("crowd"), "--round-trip", "its members dial each other by name")
            ?? Refuse(Is("crowd,restore*,v3takeover"), "--volume", "it sets up its own directories")
            ?? Refuse(options.Volume is null, "--fs", "only a --volume has a file system of its own")
            ?? (Is("kubeday") && options.Phases.Intersect(["undo", "restore"]).Any() && !(options.HasBackup && options.IsAlone)
                ? "its phases undo and restore need --backup and --alone"
                : null)
            ?? Refuse(Is("restore*"), "--tls,--mtls,--users,--members,--heap,--sync-delay", "it times netcdctl, and no member")
            ?? (Is("repair,restore*") && commands.Any(BenchBinaries.IsEtcd) ? "an etcd cannot do it; add --alone, or name a netcd as --etcd"
                : (!isV3 || Is("floodv2*")) && !commands.Except(["etcd"]).All(BenchBinaries.ServesV2) ? "this etcd has no v2 API"
                : (options.UsesMutualTls || Is("crowd,costs")) && commands.Any(BenchBinaries.HidesFlags)
                    ? "the flags of a command go into a settings file, and are found only after a file called netcd* or etcd*"
                    : null);

        bool Is(string patterns) => patterns.Split(',').Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, workload));

        string? Refuse(bool applies, string names, string reason) =>
            applies && names.Split(',').FirstOrDefault(options.Given.Contains) is { } name ? $"it cannot take {name}: {reason}" : null;
    }
}
