namespace Netcd.Ctl.Tools.Certificates;

/// <summary>One of the certificates that the <c>cert</c> commands create, and the names of its files.</summary>
internal sealed record CertKind(string Name)
{
    public static CertKind ClientCa { get; } = new("client-ca");

    public static CertKind PeerCa { get; } = new("peer-ca");

    public static CertKind Server { get; } = new("server");

    public static CertKind Peer { get; } = new("peer");

    public static CertKind Client { get; } = new("client");

    public string File => $"{Name}.pem";

    public string KeyFile => $"{Name}-key.pem";

    public CertKind Issuer => this == Peer || this == PeerCa ? PeerCa : ClientCa;
}
