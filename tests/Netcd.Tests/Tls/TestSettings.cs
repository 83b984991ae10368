using Netcd.Configuration;

namespace Netcd.Tests.Tls;

/// <summary>Parses settings from command-line arguments.</summary>
internal static class TestSettings
{
    /// <summary>Parses flags without validating the settings or reading the files that they name.</summary>
    public static NetcdSettings FromFlags(params string[] arguments)
    {
        var parsed = new Netcd.Flags.FlagSet(EtcdFlags.All).Parse(arguments);
        Assert.Empty(parsed.Problems);
        return NetcdSettings.From(new Netcd.Flags.FlagValues(
            parsed, Netcd.Flags.EnvironmentReader.Read(EtcdFlags.All, parsed, new Dictionary<string, string>())));
    }
}
