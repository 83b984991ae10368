extern alias V3Client;

using Netcd.Flags;
using Netcd.Platform.Tls;
using Netcd.Tls;
using V3Client::Netcd.Client.V3;

namespace Netcd.Configuration;

/// <summary>How to reach a v3 discovery service. Immutable.</summary>
internal sealed class V3DiscoverySettings(FlagValues flags)
{
    public string Token => flags.Get(V3DiscoveryFlags.Token);

    /// <summary>Returns the client's options, with the certificates that the flags name.</summary>
    /// <exception cref="TlsFileException">A file cannot be used.</exception>
    public NetcdV3ClientOptions LoadClientOptions(TimeProvider time)
    {
        var (cert, key, ca) = (V3DiscoveryFlags.CertFile, V3DiscoveryFlags.KeyFile, V3DiscoveryFlags.CaFile);
        var pair = flags.Get(cert).Length == 0
            ? null
            : KeyPair.Load(NameOf(cert), flags.Get(cert), NameOf(key), flags.Get(key), time.GetUtcNow());
        return new NetcdV3ClientOptions
        {
            Endpoints = V3DiscoveryFlags.ParseEndpoints(flags),
            UserName = flags.Get(V3DiscoveryFlags.User) is { Length: > 0 } user ? user : null,
            Password = flags.Get(V3DiscoveryFlags.Password),
            Authorities = flags.Get(ca).Length == 0 ? null : CertificateFile.ReadServerCas(NameOf(ca), flags.Get(ca)),
            Certificate = pair is { OpenSslKey: not null } ? new OpenSslCertificate(pair.ToIdentity()) : pair?.Certificate,
            Intermediates = pair?.Intermediates,
            InsecureSkipTlsVerify = flags.Get(V3DiscoveryFlags.SkipsVerification),
            ConnectTimeout = Limit(V3DiscoveryFlags.DialTimeout, TimeSpan.FromMilliseconds(1)),
            RequestTimeout = Limit(V3DiscoveryFlags.RequestTimeout, TimeSpan.FromMilliseconds(1)),
            KeepAliveTime = Limit(V3DiscoveryFlags.PingInterval, TimeSpan.FromSeconds(10)), // gRPC's own clients have this minimum.
            KeepAliveTimeout = Limit(V3DiscoveryFlags.PingTimeout, TimeSpan.FromSeconds(1)),
            Time = time,
        };
    }

    public string NameOf(Flag flag) => flags.NameOf(flag);

    private TimeSpan Limit(Flag<TimeSpan> flag, TimeSpan min) =>
        flags.Get(flag) is { Ticks: > 0 } time ? TimeSpan.FromTicks(Math.Max(time.Ticks, min.Ticks)) : Timeout.InfiniteTimeSpan;
}
