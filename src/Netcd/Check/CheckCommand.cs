using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Configuration;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Host.Tls;
using Netcd.Logging;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Server.Compatibility.Checking;
using Netcd.Server.Lifecycle;
using Netcd.Server.Memory;
using Netcd.Store.V2.Persistence;
using Netcd.Tls;

namespace Netcd.Check;

/// <summary><c>netcd check</c>: reports whether netcd can replace the etcd with these flags. Changes and locks nothing.</summary>
internal static class CheckCommand
{
    private const string DirectoryTitle = "Data directory";

    /// <summary>Prints the report. Returns 0 if the member can be swapped, 1 if not, 2 for an unreadable flag, and 3 if unsure.</summary>
    public static async Task<int> RunAsync(CommandLine.CheckMember command)
    {
        var stored = new CheckReport();
        var directory = ReadDirectory(command.Settings, stored);
        var report = new CheckReport();
        report.Add("Flags", FlagCheck.Run(command, directory));
        if (command.Settings is { ClientLimitsFile: { } limits } settings)
        {
            report.Add("Client limits", LimitsCheck.Run(
                settings.NameOf(EtcdFlags.ClientLimitsFile), limits, settings.ClientTls.RequiresClientCertificate));
        }

        if (command.Outcome is not CommandLine.Invalid
            && await HandshakeCheck.RunAsync(command.Settings, TimeProvider.System) is { Length: > 0 } handshakes)
        {
            report.Add("TLS", handshakes);
        }

        report.Add(stored);
        if (directory is not null)
        {
            await CheckClusterAsync(command.Settings, directory, report);
        }

        var printed = await RawStandardStream.PrintAsync(report.ToString());
        return printed != 0 ? printed : command.Outcome is CommandLine.Invalid { ExitCode: 2 } ? 2 : report.ExitCode;
    }

    private static DirectoryProbe? ReadDirectory(NetcdSettings settings, CheckReport report)
    {
        if (!MemberOptionsFactory.MemberExists(settings))
        {
            report.Add(DirectoryTitle, [CheckFinding.Stop(
                $"{settings.DataDir} holds no member that this user can see, so netcd would start empty (run the check as etcd's user, in "
                + $"its working directory, with its {settings.NameOf(EtcdFlags.DataDir)} and {settings.NameOf(EtcdFlags.WalDir)})")]);
            return null;
        }

        try
        {
            var files = new PhysicalFileSystem();
            var directory = DirectoryProbe.Read(settings, files);
            report.Add(DirectoryTitle, [.. Describe(settings, directory, V2Deprecation.FindForbiddenData(settings, files))]);
            report.Add("Memory and disk", [
                ResourceCheck.Memory(directory, MemoryBudget.OfThisProcess),
                ResourceCheck.Disk(directory, SystemFiles.Current.FreeBytes(settings.DataDir))]);
            return directory;
        }
        catch (Exception failure) when (failure is DiskFailedException or UnauthorizedAccessException)
        {
            report.Add(DirectoryTitle, [CheckFinding.Unknown($"{failure.Message} Run the check as etcd's user.")]);
        }
        catch (TimeoutException busy)
        {
            report.Add(DirectoryTitle, [CheckFinding.Unknown($"{busy.Message} (check again when etcd is not compacting)")]);
        }
        catch (Exception corrupt) when (corrupt is IOException or V2StoreFormatException or MemberStartException)
        {
            report.Add(DirectoryTitle, [CheckFinding.Stop(corrupt.Message)]);
        }
        catch (OutOfMemoryException)
        {
            report.Add(DirectoryTitle, [CheckFinding.Stop("the log does not fit in the memory of this process (give netcd more)")]);
        }

        return null;
    }

    private static IEnumerable<CheckFinding> Describe(NetcdSettings settings, DirectoryProbe directory, string? forbiddenV2Data)
    {
        var backend = directory.Backend;
        yield return CheckFinding.Ok(
            $"{settings.DataDir} holds member {directory.Identity.Member} of cluster {directory.Identity.Cluster}"
            + (backend?.Version is { } version ? $", version {version.ToString(2)}" : "")
            + (backend?.Revisions is { } revisions ? $", with {revisions} v3 revisions" : ""));
        if (backend is not null && settings.Dialect == "2.3")
        {
            yield return CheckFinding.Stop($"the directory belongs to etcd 3 (remove {settings.NameOf(EtcdFlags.Dialect)})");
        }

        if (backend is { Bytes: > 0 } && settings.V3 is null)
        {
            yield return CheckFinding.Warning("it has v3 keys, but the flags turn the v3 API off");
        }

        if (forbiddenV2Data is not null)
        {
            yield return CheckFinding.Stop(forbiddenV2Data);
        }
    }

    private static async Task CheckClusterAsync(NetcdSettings settings, DirectoryProbe directory, CheckReport report)
    {
        var time = TimeProvider.System;
        TlsFileReloader tls;
        try
        {
            tls = new TlsFileReloader(settings.PeerTls with { CipherSuites = "" }, time, NullLogger.Instance);
        }
        catch (TlsFileException failure)
        {
            report.Add("Members", [CheckFinding.Unknown($"they were not asked: {failure.Message}")]);
            return;
        }

        var peerTls = new PeerTls(tls, time, settings.PeerDomain(hostsAreKnown: true)) { SourceAddress = settings.PeerSourceAddress };
        var members = await new SwapProbe(directory.Identity, peerTls, settings.Member.ElectionTimeout, time)
            .RunAsync(StoredMembers(settings, directory));
        var stored = directory.Backend is { } backend ? backend.Version : ReportedVersion.Etcd2.Cluster;
        var versions = new VersionCheck(members, stored)
        {
            DowngradeTarget = directory.Backend?.DowngradeTarget,
            ServesV2 = settings.ServesV2,
            UsesV2 = directory.UsesV2,
            StandsFor = settings.Member.StandsFor,
        };
        report.Add("Members", versions.Members());
        if (settings.V3 is { Options: var v3 } && directory is { Backend.HasAuth: true } or { HasV2Auth: true })
        {
            var rights = new RightsCheck(v3.OpenCalls, members.FirstOrDefault(static member => member.IsSelf)?.ServerVersion)
            {
                Oldest = EtcdFeatures.Of(stored).HasStorageVersion ? stored : null,
            };
            report.Add("Users", directory.Backend is { HasAuth: true } ? rights.WithV3Auth(settings) : rights.WithV2Auth());
        }

        if (versions.ListRisks(directory.Backend is { HasAuth: true }, settings.V3?.Options.TxnOpsMax ?? 0) is [_, ..] risks)
        {
            report.Add("Mixed cluster", risks);
        }

        report.Add("Way back", versions.WayBack(settings.Dialect));
    }

    /// <summary>Before the log has members, only this member's URLs are known.</summary>
    private static ProbedMember[] StoredMembers(NetcdSettings settings, DirectoryProbe directory) =>
        directory.Members is [_, ..]
            ? [.. directory.Members.Select(static member => new ProbedMember(member.Id.ToString(), member.PeerUrls))]
            : [new ProbedMember(Id: "", settings.InitialAdvertisePeerUrls)];
}
