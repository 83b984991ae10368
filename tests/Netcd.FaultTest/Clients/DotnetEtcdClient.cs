using System.Security.Cryptography.X509Certificates;
using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;

namespace Netcd.FaultTest.Clients;

/// <summary>The package dotnet-etcd. It has no session, so a lock is a lease, its renewal and the server's lock call.</summary>
internal sealed class DotnetEtcdClient : IClient
{
    private readonly EtcdClient _client;
    private readonly CancellationTokenSource _renewing = new();

    public DotnetEtcdClient(Target target)
    {
        _client = new EtcdClient(string.Join(',', target.Urls), configureSslOptions: tls =>
        {
            tls.ClientCertificates = [target.LoadCertificate()];
            tls.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { target.LoadAuthority() },
                RevocationMode = X509RevocationMode.NoCheck,
            };
        }, serverName: "127.0.0.1");
        _client.SetCredentials(Target.User, Target.User);
    }

    public Task ReadAsync(string key, CancellationToken cancellationToken) => _client.GetAsync(key, cancellationToken: cancellationToken);

    public Task WriteAsync(string key, CancellationToken cancellationToken) =>
        _client.PutAsync(key, "x", cancellationToken: cancellationToken);

    public Task WatchAsync(long startRevision, Action<string> onValue, CancellationToken cancellationToken) => _client.WatchAsync(
        new WatchRequest { CreateRequest = new() { Key = ByteString.CopyFromUtf8(Observer.Key), StartRevision = startRevision } },
        (WatchResponse response) => response.Events.ToList().ForEach(change => onValue(change.Kv.Value.ToStringUtf8())),
        cancellationToken: cancellationToken).WaitAsync(cancellationToken);

    public async Task LockAsync(string name, Action onLost, CancellationToken cancellationToken)
    {
        var lease = await _client.LeaseGrantAsync(new() { TTL = (long)IClient.LockTtl.TotalSeconds }, cancellationToken: cancellationToken);
        await _client.LockAsync(
            new V3Lockpb.LockRequest { Name = ByteString.CopyFromUtf8(name), Lease = lease.ID }, cancellationToken: cancellationToken);
        _ = _client.LeaseKeepAlive(_renewing, lease.ID, keepAliveTimeout: (int)(IClient.LockTtl / 3).TotalMilliseconds)
            .ContinueWith(_ => onLost(), TaskScheduler.Default);
    }

    public void Dispose()
    {
        _renewing.Cancel();
        _client.Dispose();
        _renewing.Dispose();
    }
}
