using Netcd.Configuration;
using Netcd.Flags;

namespace Netcd.Tests.Configuration;

public sealed class FeatureGateTests
{
    [Theory]
    [InlineData("", false, "--experimental-initial-corrupt-check")]
    [InlineData("--experimental-initial-corrupt-check", true, "--experimental-initial-corrupt-check")]
    [InlineData("--feature-gates=InitialCorruptCheck=true", true, "--feature-gates=InitialCorruptCheck")]
    [InlineData("--feature-gates=InitialCorruptCheck=true --feature-gates=LeaseCheckpoint=1", true, "--feature-gates=InitialCorruptCheck")]
    [InlineData("--feature-gates=AllAlpha=true", true, "--feature-gates=InitialCorruptCheck")]
    [InlineData("--feature-gates=InitialCorruptCheck=false,AllAlpha=true", false, "--feature-gates=InitialCorruptCheck")]
    [InlineData("--feature-gates=AllBeta=true", false, "--experimental-initial-corrupt-check")]
    public void A_gate_and_its_flag_are_one_setting(string arguments, bool isOn, string name)
    {
        var given = Resolve(arguments);

        Assert.Empty(given.Problems);
        Assert.Empty(given.Warnings);
        Assert.Equal(isOn, given.Flags.Get(FeatureGates.InitialCorruptCheck));
        Assert.Equal(name, given.Flags.NameOf(FeatureGates.InitialCorruptCheck));
    }

    [Fact]
    public void A_gate_that_contradicts_its_flag_is_refused() => Assert.Equal(
        ["--experimental-enable-lease-checkpoint=true contradicts --feature-gates=LeaseCheckpoint=false (remove one of them)"],
        Resolve("--experimental-enable-lease-checkpoint --feature-gates=LeaseCheckpoint=false").Problems);

    [Fact]
    public void An_unknown_gate_is_a_warning() => Assert.StartsWith(
        "--feature-gates: unrecognized feature gate Bogus - ignoring (the gates are InitialCorruptCheck, ",
        Assert.Single(Resolve("--feature-gates=Bogus=true").Warnings));

    [Theory]
    [InlineData("FastLeaseKeepAlive=true,PriorityRequest=false", 0, "FastLeaseKeepAlive TxnModeWriteWithSharedBuffer")]
    [InlineData("FastLeaseKeepAlive=false,PriorityRequest=true", 2, "PriorityRequest TxnModeWriteWithSharedBuffer")]
    [InlineData("AllBeta=false,LeaseCheckpoint=true", 0, "LeaseCheckpoint")]
    public void The_gates_of_etcd_37_are_known_and_warn_unless_they_have_their_default(string gates, int warnings, string enabled)
    {
        var given = Resolve($"--feature-gates={gates}");

        Assert.Equal(warnings, given.Warnings.Count(warning => warning.Contains("is not supported", StringComparison.Ordinal)));
        Assert.DoesNotContain(given.Warnings, warning => warning.Contains("unrecognized", StringComparison.Ordinal));
        Assert.Equal(enabled.Split(' '), FeatureGates.Read(given.Flags).Where(gate => gate.IsOn).Select(gate => gate.Name).Order());
    }

    [Theory]
    [InlineData("LeaseCheckpoint")]
    [InlineData("LeaseCheckpoint=yes")]
    public void A_gate_needs_a_boolean(string text) => Assert.Equal(
        "missing bool value for LeaseCheckpoint (write LeaseCheckpoint=true or LeaseCheckpoint=false)", FeatureGates.List.Validate(text));

    [Theory]
    [InlineData(true, "http://127.0.0.1:2380,http://0.0.0.0:2380,http://192.0.2.1:2380", "192.0.2.1")]
    [InlineData(true, "http://[2001:db8::1]:2380", "2001:db8::1")]
    [InlineData(true, "http://localhost:2380", null)]
    [InlineData(false, "http://192.0.2.1:2380", null)]
    public void SetMemberLocalAddr_chooses_the_advertised_address(bool isOn, string urls, string? source) => Assert.Equal(
        source,
        Tls.TestSettings.FromFlags($"--experimental-set-member-localaddr={isOn}", "--initial-advertise-peer-urls", urls)
            .PeerSourceAddress?.ToString());

    private static ResolvedFlags Resolve(string arguments) => ResolvedFlags.Resolve(
        new FlagSet(EtcdFlags.All).Parse(arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)), new ParsedEnvironment());
}
