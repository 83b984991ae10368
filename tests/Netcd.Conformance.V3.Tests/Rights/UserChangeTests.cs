using System.Text;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests that a change of users holds or fails, and leaves no secret on the disk.</summary>
public sealed class UserChangeTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("add", """{"name":"new","passwd":"x"}""", "passwd")]
    [InlineData("add", """{"name":"new","options":{"nopassword":true}}""", "nopassword")]
    [InlineData("changepw", """{"name":"old","passwd":"x"}""", "passwd")]
    [InlineData("add", """{"name":"new","password":"x","comment":""}""", null)]
    [InlineData("add", """{"name":"new","options":{"no_password":true},"comment":""}""", null)]
    [InlineData("add", """{"name":"new","password":""}""", null)]
    public async Task An_unknown_field_is_refused_only_where_the_password_is_missing(string call, string json, string? refused)
    {
        using var server = await StartAsync();
        await server.CallAsync("auth/user/add", """{"name":"old","password":"old"}""");

        var response = await server.PostV3Async($"auth/user/{call}", json);

        Assert.Equal(refused is null ? 200 : 400, response.Status);
        Assert.Equal(refused is not null, response.Body.Contains($"unknown field \\\"{refused}", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_user_without_a_password_gets_one_only_by_being_added_again()
    {
        const string WithPassword = """{"name":"app","password":"secret"}""";
        using var server = await StartAsync();
        await server.CallAsync("auth/user/add", """{"name":"app","options":{"no_password":true}}""");

        Assert.Contains("--no-password", (await server.PostV3Async("auth/user/changepw", WithPassword)).Body, StringComparison.Ordinal);

        await server.CallAsync("auth/user/delete", """{"name":"app"}""");
        await server.CallAsync("auth/user/add", WithPassword);
        await server.EnableRootAsync("root");
        Assert.NotEmpty(await server.LogInAsync("app:secret"));
    }

    [Fact]
    public async Task No_file_has_a_password_or_a_token_and_both_work_after_a_crash()
    {
        await File.WriteAllTextAsync(_directory.Child("password"), "password-of-root");
        string token;
        using (var server = await StartAsync("--root-password-file", _directory.Child("password")))
        {
            token = await server.LogInAsync("root:password-of-root");
            await server.CallAsync("auth/user/add", """{"name":"name-of-app","password":"first-password"}""", token);
            await server.CallAsync("auth/user/changepw", """{"name":"name-of-app","password":"second-password"}""", token);
            await server.KillAsync();
        }

        var stored = string.Concat(Directory.GetFiles(_directory.Child("data"), "*", SearchOption.AllDirectories)
            .Select(static file => Encoding.Latin1.GetString(File.ReadAllBytes(file))));
        string[] texts = ["name-of-app", "password-of-root", "first-password", "second-password", token.Split('.')[0]];
        Assert.Equal(["name-of-app"], texts.Where(text => stored.Contains(text, StringComparison.Ordinal)));

        using var restarted = await StartAsync();
        await restarted.CallAsync("auth/user/list", "{}", token);
        Assert.NotEmpty(await restarted.LogInAsync("name-of-app:second-password"));
    }

    private Task<ServerProcess> StartAsync(params string[] flags) => ServerProcess.StartAsync(
        ServerProgram.Netcd(typeof(UserChangeTests).Assembly),
        new ServerOptions { DataDir = _directory.Child("data"), Extra = ["--bcrypt-cost=4", .. flags] });
}
