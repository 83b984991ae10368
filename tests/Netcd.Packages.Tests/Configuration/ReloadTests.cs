using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Netcd.Client;
using Netcd.Extensions.Configuration;
using Netcd.TestKit.Processes;
using Netcd.Testing;

namespace Netcd.Packages.Tests.Configuration;

/// <summary>Configuration loaded from a cluster, across key changes and member outages.</summary>
public sealed class ReloadTests
{
    [Fact]
    public async Task Settings_reload_when_their_keys_change()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Client.Keys.SetAsync("/app/Mail/From", "a@example.org");
        await cluster.Client.Keys.SetAsync("/app/Mail/Retries", "3");
        var configuration = new ConfigurationBuilder().AddNetcd("/app/", options => options.Client = ClientOf(cluster)).Build();
        using var root = (IDisposable)configuration;
        await using var services = new ServiceCollection()
            .Configure<Mail>(configuration.GetSection("Mail")).AddSingleton<IConfiguration>(configuration).BuildServiceProvider();
        var monitor = services.GetRequiredService<IOptionsMonitor<Mail>>();
        Assert.Equal(("a@example.org", 3), (monitor.CurrentValue.From, monitor.CurrentValue.Retries));

        var changed = NextOptionsAsync(monitor);
        await cluster.Client.Keys.SetAsync("/app/Mail/From", "b@example.org");
        Assert.Equal("b@example.org", (await changed).From);

        changed = NextOptionsAsync(monitor);
        await cluster.Client.Keys.DeleteAsync("/app/Mail/Retries");
        Assert.Equal(1, (await changed).Retries); // The default value of the options class.
        Assert.Null(configuration["Mail:Retries"]);
    }

    [Fact]
    public async Task The_last_good_settings_survive_an_outage_and_are_available_at_startup()
    {
        using var directory = new TemporaryDirectory();
        var file = directory.Child("last.json");
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Client.Keys.SetAsync("/app/colour", "blue");
        var errors = new ConcurrentQueue<Exception>();
        using var running = Build(errors.Enqueue);
        await cluster.Members[0].StopAsync();

        using (var started = Build(_ => { }))
        {
            Assert.Equal("blue", started["colour"]);
        }

        Assert.Equal("blue", running["colour"]);
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(file) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
        await Poll.UntilAsync("the outage is reported", () => !errors.IsEmpty);

        var changed = NextChange(running);
        await cluster.Members[0].StartAsync();
        await cluster.Client.Keys.SetAsync("/app/colour", "green");
        await changed;
        Assert.Equal("green", running["colour"]);

        ConfigurationRoot Build(Action<Exception> report) => (ConfigurationRoot)new ConfigurationBuilder().AddNetcd("app", options =>
        {
            options.Client = ClientOf(cluster);
            options.LastGoodFile = file;
            options.OnError = report;
            options.Optional = false;
        }).Build();
    }

    [Fact]
    public async Task JSON_values_become_sections_and_invalid_JSON_changes_nothing()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Client.Keys.SetAsync("/app/Mail", """{"From":"a@example.org","To":["x","y"],"Tls":true,"Port":25}""");
        var errors = new ConcurrentQueue<Exception>();
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder().AddNetcd("/app", options =>
        {
            options.Client = ClientOf(cluster);
            options.Format = ValueFormat.Json;
            options.OnError = errors.Enqueue;
        }).Build();
        Assert.Equal(
            ("a@example.org", "y", "True", "25"),
            (configuration["Mail:From"], configuration["mail:to:1"], configuration["Mail:Tls"], configuration["Mail:Port"]));

        var changed = NextChange(configuration);
        await cluster.Client.Keys.SetAsync("/app/Mail", "{");
        await cluster.Client.Keys.SetAsync("/app/Other", "1");
        await changed;

        Assert.Equal("a@example.org", configuration["Mail:From"]);
        Assert.Contains("/app/Mail", Assert.IsType<FormatException>(Assert.Single(errors)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task JSON_gives_the_same_settings_in_a_key_as_in_a_file()
    {
        const string Json = """{"a":{},"b":[],"c":null,"d":1.50,"e":true,"f":"x","g":[{"h":1},[2]],"i":{"j":[]}}""";
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Client.Keys.SetAsync("/app/All", Json);
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder().AddNetcd("/app", options =>
        {
            options.Client = ClientOf(cluster);
            options.Format = ValueFormat.Json;
        }).Build();
        using var file = new MemoryStream(Encoding.UTF8.GetBytes($$"""{"All":{{Json}}}"""));

        var expected = new ConfigurationBuilder().AddJsonStream(file).Build().AsEnumerable();

        Assert.Equal(expected, configuration.AsEnumerable());
    }

    [Fact]
    public async Task The_last_good_file_drops_deleted_keys_and_keeps_the_old_value_of_invalid_ones()
    {
        using var directory = new TemporaryDirectory();
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Client.Keys.SetAsync("/app/Mail", """{"From":"a@example.org"}""");
        Assert.Equal("a@example.org", ReadMail());

        await cluster.Client.Keys.SetAsync("/app/Mail", "{");
        Assert.Equal("a@example.org", ReadMail());

        await cluster.Client.Keys.DeleteAsync("/app/Mail");
        Assert.Null(ReadMail());
        await cluster.Members[0].StopAsync();
        Assert.Null(ReadMail());

        // Simulates a program that starts, reads and exits.
        string? ReadMail()
        {
            using var configuration = (ConfigurationRoot)new ConfigurationBuilder().AddNetcd("/app", options =>
            {
                options.Client = ClientOf(cluster);
                options.Format = ValueFormat.Json;
                options.LastGoodFile = directory.Child("last.json");
                (options.Optional, options.ReloadOnChange) = (true, false);
            }).Build();
            return configuration["Mail:From"];
        }
    }

    [Fact]
    public async Task Reloading_continues_if_the_error_callback_throws()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await cluster.Client.Keys.SetAsync("/app/colour", "blue");
        var reported = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var configuration = (ConfigurationRoot)new ConfigurationBuilder().AddNetcd("/app", options =>
        {
            options.Client = ClientOf(cluster);
            options.OnError = _ =>
            {
                reported.TrySetResult();
                throw new NotSupportedException("This program cannot log now.");
            };
        }).Build();

        await cluster.Members[0].StopAsync();
        await reported.Task;
        var changed = NextChange(configuration);
        await cluster.Members[0].StartAsync();
        await cluster.Client.Keys.SetAsync("/app/colour", "green");
        await changed;

        Assert.Equal("green", configuration["colour"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Missing_settings_fail_startup_unless_they_are_optional(bool isOptional)
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var builder = new ConfigurationBuilder().AddNetcd("/nothing", options =>
        {
            options.Client = ClientOf(cluster);
            options.Optional = isOptional;
        });

        if (isOptional)
        {
            using var configuration = (ConfigurationRoot)builder.Build();
            Assert.Empty(configuration.AsEnumerable());
        }
        else
        {
            Assert.Contains("/nothing", Assert.Throws<InvalidOperationException>(builder.Build).Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task By_default_the_directory_may_be_missing_but_a_member_must_respond()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var builder = new ConfigurationBuilder().AddNetcd("/nothing", options => options.Client = ClientOf(cluster));
        ((ConfigurationRoot)builder.Build()).Dispose();

        await cluster.Members[0].StopAsync();

        Assert.Matches("/nothing.* set Optional to true", Assert.Throws<InvalidOperationException>(builder.Build).Message);
    }

    private static NetcdClientOptions ClientOf(NetcdTestCluster cluster) => new() { Endpoints = cluster.Endpoints };

    private static Task NextChange(ConfigurationRoot configuration)
    {
        var change = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        configuration.GetReloadToken().RegisterChangeCallback(_ => change.SetResult(), state: null);
        return change.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private static async Task<Mail> NextOptionsAsync(IOptionsMonitor<Mail> monitor)
    {
        var change = new TaskCompletionSource<Mail>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var registration = monitor.OnChange(options => change.TrySetResult(options));
        return await change.Task.WaitAsync(TimeSpan.FromSeconds(30));
    }

    private sealed class Mail
    {
        public string From { get; set; } = "";

        public int Retries { get; set; } = 1;
    }
}
