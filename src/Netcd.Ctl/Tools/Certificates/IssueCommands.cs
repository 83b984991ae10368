using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary><c>cert init</c>, <c>add-member</c> and <c>add-client</c>, which create folders and change no file.</summary>
internal static class IssueCommands
{
    private const int PasswordDigits = 32;

    public static void Init(Invocation call, CertDirectory directory)
    {
        var cluster = new ClusterPlan(call);
        var members = cluster.Plan(cluster.Names, directory);
        var end = CertCommands.EndOf(call, "days");
        var cas = new CertFolder(directory.Cas);
        var clientCa = CreateCa(call, cas, CertKind.ClientCa);
        var peerCa = CreateCa(call, cas, CertKind.PeerCa);
        directory.Create();
        var folders = members.Select(member => MemberFolder(directory, member, clientCa, peerCa, end)).ToArray();
        foreach (var (member, folder) in members.Zip(folders))
        {
            folder.Add(MemberSettingsFile.Name, MemberSettingsFile.Format(member, cluster.InitialCluster, isJoining: false));
        }

        directory.Publish([cas, .. folders]);
        var report = new CertReport(call);
        report.Notes(cluster.Notes, end, [clientCa, peerCa]);
        report.Cas(cas);
        foreach (var (member, folder) in members.Zip(folders))
        {
            report.Member(folder, member);
        }

        report.Advice(
            $"Recommended: add \"compact-near-quota: 1000\" to each {MemberSettingsFile.Name}. A full store or prefix then drops old "
                + "revisions instead of refusing writes.");
        report.Advice($"Each client needs a certificate too: netcdctl cert add-client NAME{CertReport.DirectoryFlag(call)}");
    }

    public static void AddMember(Invocation call, CertDirectory directory)
    {
        var name = call.Argument(index: 0, "the name of the new member is required");
        var cluster = new ClusterPlan(call);
        if (!cluster.Names.Contains(name) || cluster.Names.Count < 2)
        {
            throw CommandException.Usage($"--initial-cluster must list {name} and all members of the cluster that it joins");
        }

        var member = cluster.Plan([name], directory)[0];
        var end = CertCommands.EndOf(call, "days");
        directory.Open();
        var clientCa = directory.LoadCa(CertKind.ClientCa, call.Clock.GetUtcNow());
        var peerCa = directory.LoadCa(CertKind.PeerCa, call.Clock.GetUtcNow());
        var folder = MemberFolder(directory, member, clientCa, peerCa, end);
        var settings = MemberSettingsFile.Format(member, cluster.InitialCluster, isJoining: true);
        var missing = MemberSettingsFile.NoteMissing(settings, CertDirectory.FoldersIn(directory.Members));
        folder.Add(MemberSettingsFile.Name, settings);

        directory.Publish([folder]);
        var report = new CertReport(call);
        report.Notes([.. cluster.Notes, .. missing], end, [clientCa, peerCa]);
        report.Member(folder, member);
        report.Advice("Add the settings that the other members have on their machines. \"netcdctl doctor\" compares them once it runs.");
        report.Advice(
            $"Before it starts, the cluster must know it: netcdctl member add {CertReport.ShellWord(name)} "
                + $"--peer-urls {CertReport.ShellWord(string.Join(',', member.PeerUrls))}");
    }

    public static void AddClient(Invocation call, CertDirectory directory)
    {
        var name = call.Argument(index: 0, "the name of the client is required");
        var end = CertCommands.EndOf(call, "days");
        directory.Open();
        var ca = directory.LoadCa(CertKind.ClientCa, call.Clock.GetUtcNow());
        var folder = new CertFolder(CertDirectory.NewFolderIn(directory.Clients, name));
        var subject = new X500DistinguishedNameBuilder();
        subject.AddCommonName(name);
        using var pair = AddPair(folder, CertKind.Client, ca, subject, hosts: [], end);
        var password = RandomNumberGenerator.GetHexString(PasswordDigits, lowercase: true);
        folder.AddForBrowser(pair, password);
        folder.Add(CertFolder.BrowserPasswordFile, $"{password}\n");

        directory.Publish([folder]);
        var report = new CertReport(call);
        report.Notes(name == "root" ? ["With authentication on, this certificate is root, and needs no password."] : [], end, [ca]);
        report.Client(folder, name);
    }

    private static SigningCa CreateCa(Invocation call, CertFolder folder, CertKind kind)
    {
        using var key = SigningCa.CreateKey();
        var ca = SigningCa.Create(kind, key, call.Clock.GetUtcNow(), CertCommands.EndOf(call, "ca-days"));
        folder.AddCertificate(kind, ca.Signer);
        folder.AddKey(kind, key);
        return ca;
    }

    private static CertFolder MemberFolder(
        CertDirectory directory, PlannedMember member, SigningCa clientCa, SigningCa peerCa, DateTimeOffset end)
    {
        var folder = new CertFolder(CertDirectory.NewFolderIn(directory.Members, member.Name));

        // Without a common name, since that would be a user.
        var server = new X500DistinguishedNameBuilder();
        server.AddOrganizationalUnitName(member.Name);
        AddPair(folder, CertKind.Server, clientCa, server, [.. member.ServerHosts], end).Dispose();

        var peer = new X500DistinguishedNameBuilder();
        peer.AddCommonName(member.Name);
        AddPair(folder, CertKind.Peer, peerCa, peer, [.. member.PeerHosts], end).Dispose();
        return folder;
    }

    /// <summary>Adds a new key, its certificate and the CA's. Returns the certificate with the key.</summary>
    private static X509Certificate2 AddPair(
        CertFolder folder, CertKind kind, SigningCa ca, X500DistinguishedNameBuilder subject, HostName[] hosts, DateTimeOffset end)
    {
        using var key = SigningCa.CreateKey();
        using var certificate = ca.Issue(subject.Build(), new PublicKey(key), hosts, end);
        folder.AddCertificate(kind, certificate);
        folder.AddKey(kind, key);
        folder.Add(kind.Issuer.File, PemFiles.Format(ca.Trusted));
        return certificate.CopyWithPrivateKey(key);
    }
}
