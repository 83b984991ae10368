using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

public sealed partial class TierTests
{
    /// <summary>A misspelt trait would silently leave its test in the lowest tier.</summary>
    [Fact]
    public void Every_trait_is_known() => Assert.Empty(
        from file in Directory.EnumerateFiles(Path.Combine(Repository.Root, "tests"), "*.cs", SearchOption.AllDirectories)
        where UnknownTrait().IsMatch(File.ReadAllText(file))
        select file);

    [GeneratedRegex("""[\[ ]Trait\((?!"Tier", "(Integration|System|Release)"|"Threads", "Real")["]""")]
    private static partial Regex UnknownTrait();
}
