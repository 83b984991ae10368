using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Embedded;
using Netcd.Embedded.Tls;
using Netcd.Extensions.Hosting;
using Netcd.Testing;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Hosting;

/// <summary>v3 clients from dependency injection, their settings and their health checks.</summary>
public sealed class V3ClientServicesTests
{
    [Fact]
    public async Task An_embedded_member_with_TLS_and_users_is_reached_by_connection_string_and_by_appsettings()
    {
        using var folder = new CertificateFolder();
        var url = $"https://127.0.0.1:{FreePorts.Take()}";
        void Configure(EmbeddedMemberOptions options)
        {
            (options.DataDirectory, options.ListenClientUrls) = (folder.Child("data"), url);
            options.ListenPeerUrls = $"http://127.0.0.1:{FreePorts.Take()}";
            options.ClientTls = new EmbeddedTls
            {
                Certificate = X509Certificate2.CreateFromPemFile(folder.Good.CertFile, folder.Good.KeyFile),
                Authorities = [X509Certificate2.CreateFromPem(folder.Authority.Pem)],
                RequiresClientCertificate = false,
            };
        }

        var first = CreateBuilder("{}");
        first.Services.AddNetcdServer(Configure);
        using (var server = first.Build())
        {
            await server.StartAsync();
            await V3Users.EnableAsync(server.Services.GetRequiredService<NetcdV3Client>());
            await server.StopAsync();
        }

        var ca = folder.Authority.File;
        var builder = CreateBuilder(JsonSerializer.Serialize(new
        {
            ConnectionStrings = new
            {
                store = $"Endpoints={url};User=app;Password=\"{V3Users.Password}\";CaFile={ca}",
                wrong = $"{url};User=app;Password=\"{V3Users.Password}\";CaFile={ca}",
            },
            Netcd = new
            {
                section = new { Endpoints = new[] { url }, UserName = "app", V3Users.Password, CaFile = ca, RequestTimeout = "00:00:20" },
                wrong = new { Password = "overrides" },
                anonymous = new { Endpoints = url, CaFile = ca },
            },
        }));
        builder.AddNetcdV3Client("store");
        builder.AddKeyedNetcdV3Client("section").AddKeyedNetcdV3Client("wrong").AddKeyedNetcdV3Client("anonymous");
        builder.Services.AddNetcdServer(Configure);
        using var host = builder.Build();
        await host.StartAsync();

        await host.Services.GetRequiredService<INetcdV3Client>().PutAsync("/app/a", "1");

        Assert.Equal("1", await host.Services.GetRequiredKeyedService<INetcdV3Client>("section").GetStringAsync("/app/a"));
        Assert.Equal(TimeSpan.FromSeconds(20), host.Services.GetRequiredKeyedService<NetcdV3Client>("section").Options.RequestTimeout);
        Assert.Equal(
            [
                ("netcd-v3", HealthStatus.Healthy), ("netcd-v3-anonymous", HealthStatus.Unhealthy),
                ("netcd-v3-section", HealthStatus.Healthy), ("netcd-v3-wrong", HealthStatus.Unhealthy),
            ],
            (await CheckAsync(host.Services)).Entries.Select(entry => (entry.Key, entry.Value.Status)).Order());
        await host.StopAsync();
    }

    [Fact]
    public async Task The_check_is_degraded_by_an_alarm_and_fails_without_a_quorum_even_for_a_user_who_may_not_read_its_key()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(2);
        await V3Users.EnableAsync(cluster.V3Client);
        var clock = new ObservedClock(cluster);
        var options = new NetcdV3ClientOptions { Endpoints = [cluster.Endpoints[0]], Time = clock };
        var services = new ServiceCollection().AddLogging();
        services.AddNetcdV3Client(_ => V3Users.AsUser(options)).AddHealthChecks().AddNetcdV3Client();
        await using var provider = services.BuildServiceProvider();
        Assert.Equal(HealthStatus.Healthy, (await CheckAsync(provider)).Status);

        var alarm = new AlarmRequest { Action = AlarmRequest.Types.AlarmAction.Activate, Alarm = AlarmType.Nospace };
        await cluster.CreateV3Client(V3Users.AsRoot).Maintenance.AlarmAsync(alarm);
        var degraded = (await CheckAsync(provider)).Entries["netcd-v3"];
        Assert.Equal(HealthStatus.Degraded, degraded.Status);
        Assert.Contains("NOSPACE", degraded.Description, StringComparison.Ordinal);

        await cluster.Members[1].KillAsync();
        clock.ForgetTimers();
        var check = CheckAsync(provider);
        await clock.SkipTimerAsync(options.RequestTimeout, options.RequestTimeout);
        Assert.Equal(HealthStatus.Unhealthy, (await check).Status);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("\"\"")]
    public void An_empty_time_or_switch_is_not_given_but_an_empty_text_overrides_the_connection_string(string empty)
    {
        var builder = CreateBuilder($$"""
            {
              "ConnectionStrings": {"store": "http://127.0.0.1:1;User=a;Password=b;RequestTimeout=9s"},
              "Netcd": {"store": {"requestTimeout": {{empty}}, "InsecureSkipTlsVerify": {{empty}}, "UserName": "", "Password": ""} }
            }
            """);
        builder.AddNetcdV3Client("store");
        using var host = builder.Build();

        var options = host.Services.GetRequiredService<NetcdV3Client>().Options;

        Assert.Equal((TimeSpan.FromSeconds(9), null, null), (options.RequestTimeout, options.UserName, options.Password));
    }

    [Theory]
    [InlineData("{}", "ndpoint")]
    [InlineData("""{"Netcd":{"store":{"Endpoints":["http://127.0.0.1:1"],"Pasword":"hidden"}}}""", "Pasword")]
    [InlineData("""{"Netcd":{"store":{"Endpoints":["http://127.0.0.1:1"],"RequestTimeout":"soon"}}}""", "RequestTimeout")]
    [InlineData("""{"ConnectionStrings":{"store":"https://127.0.0.1:1;User=a;Password=hidden;CaFile=missing.pem"}}""", "missing.pem")]
    public void Unusable_settings_are_reported_without_the_password(string json, string expected)
    {
        var failure = Assert.Throws<InvalidOperationException>(() => CreateBuilder(json).AddNetcdV3Client("store"));

        Assert.Contains("ConnectionStrings:store and Netcd:store", failure.Message, StringComparison.Ordinal);
        Assert.Contains(expected, failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("hidden", failure.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""["a:1","b:1"]""", "Netcd:store:Endpoints", "c:1,d:1", "c d")]
    [InlineData("\"a:1,b:1\"", "Netcd:store:Endpoints:0", "c:1", "c")]
    public void Endpoints_as_a_list_and_as_one_string_are_not_merged(string json, string laterKey, string laterValue, string expected)
    {
        var builder = CreateBuilder("""{"Netcd":{"store":{"Endpoints":""" + json + "}}}");
        builder.Configuration.AddInMemoryCollection([new(laterKey, laterValue)]);
        builder.AddNetcdV3Client("store");
        using var host = builder.Build();

        var endpoints = host.Services.GetRequiredService<NetcdV3Client>().Options.Endpoints;

        Assert.Equal(expected, string.Join(' ', endpoints.Select(url => url.Host)));
    }

    [Fact]
    public void A_connection_string_in_place_of_its_name_is_refused_without_the_password()
    {
        var failure = Assert.ThrowsAny<Exception>(() => CreateBuilder("{}").AddNetcdV3Client("a:1;User=app;Password=hidden"));

        Assert.DoesNotContain("hidden", failure.ToString(), StringComparison.Ordinal);
        Assert.Contains("builder.Services", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_name_in_place_of_its_connection_string_is_refused()
    {
        var failure = Assert.Throws<FormatException>(() => new ServiceCollection().AddNetcdV3Client("store"));

        Assert.Contains("no port", failure.Message, StringComparison.Ordinal);
    }

    private static Task<HealthReport> CheckAsync(IServiceProvider services) =>
        services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

    private static HostApplicationBuilder CreateBuilder(string appsettings)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(appsettings)));
        return builder;
    }
}
