using System.Net;
using System.Net.Security;

namespace Netcd.TestKit.Processes;

/// <summary>The options for starting a server, alone or as a member of a cluster.</summary>
public sealed record ServerOptions
{
    /// <summary>As <see cref="HeartbeatMs"/> or <see cref="ElectionMs"/>, it leaves the flag out.</summary>
    public const int DefaultMs = 0;

    public string Name { get; init; } = "n1";

    public required string DataDir { get; init; }

    /// <summary>The listen address for clients and peers.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    public int ClientPort { get; init; } = FreePorts.Take();

    public int PeerPort { get; init; } = FreePorts.Take();

    /// <summary>The advertised peer URL, from which the member and cluster IDs are derived. Null: the listen URL.</summary>
    public string? AdvertisedPeerUrl { get; init; }

    /// <summary>The advertised client URL. Null: the listen URL.</summary>
    public string? AdvertisedClientUrl { get; init; }

    /// <summary>All members as <c>name=url,name=url</c>. Null: only this member.</summary>
    public string? InitialCluster { get; init; }

    /// <summary>Whether it joins a running cluster (<c>--initial-cluster-state existing</c>).</summary>
    public bool JoinsExisting { get; init; }

    public int HeartbeatMs { get; init; } = 20;

    /// <summary>A single member elects itself. The short default only saves the tests a second per start.</summary>
    public int ElectionMs { get; init; } = 100;

    /// <summary>Entries between two snapshots; null: the server's default.</summary>
    public int? SnapshotCount { get; init; }

    /// <summary>Additional flags, appended unchanged.</summary>
    public IReadOnlyList<string> Extra { get; init; } = [];

    /// <summary>Further flags that an etcd does not get.</summary>
    public IReadOnlyList<string> NetcdFlags { get; init; } = [];

    /// <summary>A file for <c>--config-file</c>. The server then gets a copy of it, in which all its flags are set.</summary>
    public string? SettingsFile { get; init; }

    /// <summary>A command that executes the server in its own process, such as <c>ip netns exec</c>.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];

    /// <summary>Limits the heap of .NET, or of Go. A container of a third more has the same effect on netcd.</summary>
    public int? HeapMiB { get; init; }

    /// <summary>Environment variables added to those of the test host.</summary>
    public IReadOnlyDictionary<string, string> Environment { get; init; } = new Dictionary<string, string>();

    /// <summary>Whether peers use TLS. <see cref="Extra"/> must then have the certificates.</summary>
    public bool HasPeerTls { get; init; }

    /// <summary>An additional client port with TLS, or null for none. <see cref="Extra"/> must then have the certificates.</summary>
    public int? SecureClientPort { get; init; }

    /// <summary>The TLS options of clients, or null for plain HTTP. With TLS, <see cref="Extra"/> must have the certificates.</summary>
    public SslClientAuthenticationOptions? ClientTls { get; init; }

    public string ClientUrl => $"{(ClientTls is null ? "http" : "https")}://{Address}:{ClientPort}";

    public string SecureClientUrl => $"https://{Address}:{SecureClientPort}";

    public string PeerUrl => $"{(HasPeerTls ? "https" : "http")}://{Address}:{PeerPort}";

    /// <summary>The command line that etcd and netcd share.</summary>
    public IReadOnlyList<string> Arguments()
    {
        var peerUrl = AdvertisedPeerUrl ?? PeerUrl;
        string[] common =
        [
            "--name", Name,
            "--data-dir", DataDir,
            "--listen-client-urls", SecureClientPort is null ? ClientUrl : $"{ClientUrl},{SecureClientUrl}",
            "--advertise-client-urls", AdvertisedClientUrl ?? ClientUrl,
            "--listen-peer-urls", PeerUrl,
            "--initial-advertise-peer-urls", peerUrl,
            "--initial-cluster", InitialCluster ?? $"{Name}={peerUrl}",
            "--initial-cluster-state", JoinsExisting ? "existing" : "new",
            .. HeartbeatMs == DefaultMs ? [] : (string[])["--heartbeat-interval", $"{HeartbeatMs}"],
            .. ElectionMs == DefaultMs ? [] : (string[])["--election-timeout", $"{ElectionMs}"],
        ];
        string[] snapshots = SnapshotCount is { } count ? ["--snapshot-count", $"{count}"] : [];
        return [.. common, .. snapshots, .. Extra];
    }
}
