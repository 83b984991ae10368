using System.Security.Cryptography.X509Certificates;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary><c>cert renew</c>: signs the same keys again, so that a running member never sees a certificate with a wrong key.</summary>
internal sealed class RenewCommand(Invocation call, CertDirectory directory)
{
    private readonly DateTimeOffset _end = CertCommands.EndOf(call, "days");
    private readonly Dictionary<CertKind, SigningCa> _cas = [];

    public static void Run(Invocation call, CertDirectory directory) => new RenewCommand(call, directory).RenewAll();

    private static string NameOf(string folder) => FolderName.NameOf(Path.GetFileName(folder));

    private void RenewAll()
    {
        directory.Open();
        var members = Select(directory.Members);
        var clients = Select(directory.Clients);
        if (call.Arguments.Except(members.Concat(clients).Select(NameOf)).FirstOrDefault() is { } unknown)
        {
            throw CommandException.Usage($"{unknown} has no folder in {directory.Members} or {directory.Clients}");
        }

        if (members.Length + clients.Length == 0)
        {
            throw CommandException.Usage(
                $"{directory.Members} and {directory.Clients} have no folders. Copy them back there to renew them");
        }

        var hosts = MemberValues.Of(call, "hosts", [.. members.Select(NameOf)]);
        var peerHosts = MemberValues.Of(call, "peer-hosts", [.. members.Select(NameOf)]);
        if (members.Length == 0 && hosts.All.Count + peerHosts.All.Count > 0)
        {
            throw CommandException.Usage("only the certificates of members have --hosts and --peer-hosts");
        }

        CertFolder[] folders = [.. members.Select(path => RenewMember(path, hosts, peerHosts)), .. clients.Select(RenewClient)];
        var report = new CertReport(call);
        report.Notes([], _end, [.. _cas.Values]);
        foreach (var (index, folder) in folders.Index())
        {
            CertDirectory.Replace(folder);
            report.Renewed(folder, index < members.Length ? "member" : "client", NameOf(folder.Path));
        }

        report.Advice("Copy these files over those in use, with their owner and mode. Members load them without a restart.");
    }

    private string[] Select(string parent) =>
        [.. CertDirectory.FoldersIn(parent).Where(folder => call.Arguments.Count == 0 || call.Arguments.Contains(NameOf(folder)))];

    private CertFolder RenewMember(string path, MemberValues hosts, MemberValues peerHosts)
    {
        var folder = new CertFolder(path);
        Renew(folder, CertKind.Server, hosts.HostsOf(NameOf(path)));
        Renew(folder, CertKind.Peer, peerHosts.HostsOf(NameOf(path)));
        return folder;
    }

    private CertFolder RenewClient(string path)
    {
        var folder = new CertFolder(path);
        var certificate = Renew(folder, CertKind.Client, addedHosts: []);
        var key = Path.Combine(path, CertKind.Client.KeyFile);
        var password = Path.Combine(path, CertFolder.BrowserPasswordFile);
        if (File.Exists(key) && File.Exists(password))
        {
            using var pair = PemFiles.AttachKey([certificate], Path.Combine(path, CertKind.Client.File), key);
            folder.AddForBrowser(pair, File.ReadAllText(password).Trim());
        }

        return folder;
    }

    /// <remarks>The key is only checked. It need not be there, since the old certificate has its public half.</remarks>
    private X509Certificate2 Renew(CertFolder folder, CertKind kind, IReadOnlyList<HostName> addedHosts)
    {
        if (!_cas.TryGetValue(kind.Issuer, out var ca))
        {
            ca = _cas[kind.Issuer] = directory.LoadCa(kind.Issuer, call.Clock.GetUtcNow());
        }

        var path = Path.Combine(folder.Path, kind.File);
        var key = Path.Combine(folder.Path, kind.KeyFile);
        var old = File.Exists(key) ? PemFiles.ReadPair(path, key) : PemFiles.ReadCertificates(path)[0];
        var trustFile = Path.Combine(folder.Path, kind.Issuer.File);
        ca.RequireTrustIn(trustFile);
        if (!ca.Trusted.Any(issuer => issuer.Subject == old.Issuer))
        {
            throw CommandException.Usage(
                $"{Path.Combine(directory.Cas, kind.Issuer.File)} lacks the CA of {path} ({old.Issuer}), so nothing was changed. "
                    + "To rotate a CA, first renew with both certificates and the new key");
        }

        var trusted = PemFiles.Format(ca.Trusted);
        if (trusted != PemFiles.Format(PemFiles.ReadCertificates(trustFile)))
        {
            folder.Add(kind.Issuer.File, trusted);
        }

        var certificate = ca.Issue(old.SubjectName, old.PublicKey, [.. HostsOf(old), .. addedHosts], _end);
        folder.AddCertificate(kind, certificate);
        return certificate;
    }

    private static IEnumerable<HostName> HostsOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>()
            .SelectMany(names => names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString())))
            .Select(text => new HostName(text));
}
