using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Undo.Kubernetes;

namespace Netcd.Ctl.Tests.Past;

/// <summary>No command shows a Secret's values or annotations unasked.</summary>
[Trait("Tier", "Integration")]
public sealed class SecretTests(SecretTests.ChangedSecret past) : IClassFixture<SecretTests.ChangedSecret>
{
    private const string Key = "/registry/secrets/prod/db";

    [Theory]
    [InlineData("get /registry/ --namespace prod")]
    [InlineData("get /registry/ --namespace prod --print-value-only --show-managed-fields")]
    [InlineData("get /registry/ --namespace prod --decode=false")]
    [InlineData("get /registry/ --namespace prod --hex")]
    [InlineData("get /registry/ --namespace prod -w json")]
    [InlineData("get /registry/ --namespace prod -w fields")]
    [InlineData("get /registry/secrets/ --prefix --revision 3")]
    [InlineData("diff /registry/ --revision 3")]
    [InlineData("diff /registry/ --revision 2 --output json")]
    [InlineData("archive changes /registry/ --diff")]
    [InlineData("archive changes /registry/ --diff --output json")]
    [InlineData("undo /registry/secrets/prod/ --revision 3 --dry-run")]
    public async Task The_values_appear_only_with_the_flag(string command)
    {
        var masked = await past.Cluster.Member.RunAsync(command.Split(' '));
        var shown = await past.Cluster.Member.RunAsync([.. command.Split(' '), "--show-secrets"]);

        Assert.Equal((0, 0), (masked.ExitCode, shown.ExitCode));
        Assert.Matches(@"\*\*\*|\\x2a\\x2a\\x2a|""Kioq""", masked.Output); // The mask as text, in hex and in Base64.
        Assert.DoesNotContain("hunter", masked.Output + masked.Errors, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"\*\*\*|\\x2a\\x2a\\x2a|""Kioq""", shown.Output);
    }

    [Theory]
    [InlineData($"get {Key} --decode")]
    [InlineData("get /registry/ --namespace prod --only secret/db")]
    [InlineData("get /app/ --prefix --decode")]
    [InlineData("get /registry/ --prefix")] // That is etcdctl's command.
    public async Task Get_shows_a_named_Secret_and_the_keys_of_other_programs(string command)
    {
        var result = await past.Cluster.Member.RunAsync(command.Split(' '));

        Assert.Contains("hunter", result.Output, StringComparison.Ordinal);
        Assert.Equal("", result.Errors);
    }

    [Theory]
    [InlineData("--manifests", false)]
    [InlineData("--yaml", false)]
    [InlineData("--manifests --show-secrets", true)]
    [InlineData("--manifests --only secret/db", true)]
    public async Task An_export_to_a_terminal_shows_no_Secret_unasked(string flags, bool isShown)
    {
        using var output = new StringWriter();
        using var terminal = new Terminal(Stream.Null, output, output) { IsOutputTerminal = true };
        string[] export = ["--endpoints", past.Cluster.Member.Url, .. Netcdctl.TimeoutFlags, "export", "/registry/", "--namespace", "prod"];

        await Program.RunAsync("netcdctl", [.. export, .. flags.Split(' ')], terminal, new Dictionary<string, string>());

        Assert.Equal(isShown, $"{output}".Contains("hunter", StringComparison.Ordinal));
        Assert.Equal(!isShown, $"{output}".Contains("Give a file, or add --show-secrets", StringComparison.Ordinal));
    }

    /// <summary>The Secret is created at revision 3, and changed at 4. Tests only read it.</summary>
    public sealed class ChangedSecret : IAsyncLifetime
    {
        internal TestRegistry Cluster { get; } = new();

        public async ValueTask InitializeAsync()
        {
            await Cluster.StartAsync(SourceKind.Cluster);
            foreach (var value in (string[])["hunter1", "hunter2"])
            {
                await Cluster.PutJsonAsync(
                    Key, "v1 Secret", $"'data':{{'a':'{value}'}},'metadata':{{'annotations':{{'kapp.k14s.io/original':'{value}'}}}}");
            }

            await Cluster.Member.PutAsync("/app/secrets/db/password", "hunter3");
        }

        public ValueTask DisposeAsync()
        {
            Cluster.Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
