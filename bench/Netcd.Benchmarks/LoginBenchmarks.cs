using BenchmarkDotNet.Attributes;
using Netcd.Server.Admission;
using Netcd.Server.Scheduling;
using Netcd.Server.V2.Auth;
using Netcd.Store.V2;

namespace Netcd.Benchmarks;

/// <summary>Measures the overhead of authenticating a request whose password is cached.</summary>
[MemoryDiagnoser]
public class LoginBenchmarks
{
    private readonly V2AuthRecords _records;
    private readonly PasswordAuthenticator _passwords;

    public LoginBenchmarks()
    {
        var store = new V2Store();
        Put(V2AuthKeys.Enabled, "true"u8);
        Put(V2AuthKeys.Users.Append("alice"u8), V2AuthJson.ToStoredJson(new UserAccount
        {
            Name = "alice",
            PasswordHash = PasswordHash.Create("wonderland"u8),
            Roles = ["app"],
        }));
        Put(V2AuthKeys.Roles.Append("app"u8), V2AuthJson.ToStoredJson(new V2Role
        {
            Name = "app",
            Permissions = new V2KeyPermissions { Read = ["/bench/*"], Write = ["/bench/*"] },
        }));
        _records = new V2AuthRecords(store);
        _passwords = new PasswordAuthenticator(_records, DedicatedThreads.Instance, TimeProvider.System);

        void Put(KeyPath path, ReadOnlySpan<byte> value) =>
            store.Set(path, directory: false, value.ToArray(), Expiration.None, nowNs: 0);
    }

    [GlobalSetup]
    public async Task Verify() => await Login();

    [Benchmark]
    public bool Switch() => _records.IsEnabled;

    [Benchmark]
    public bool Password()
    {
        var login = Login();
        return login.IsCompletedSuccessfully && login.Result.User is not null;
    }

    [Benchmark]
    public bool Role() =>
        _records.FindRole("app"u8) is { } role && role.Allows("/bench/d0/k500"u8, recursive: false, isWrite: false);

    private ValueTask<LoginResult> Login() =>
        _passwords.CheckAsync("alice"u8, "wonderland"u8, request: 0, static _ => default, static _ => CancellationToken.None);
}
