namespace Netcd.Architecture.Tests;

public sealed class SystemdUnitTests
{
    /// <summary><c>Conflicts=</c> alone stops the other service and starts this one at the same moment.</summary>
    [Fact]
    public void The_unit_starts_after_the_service_that_it_conflicts_with_has_stopped()
    {
        var settings = File.ReadLines(Path.Combine(Repository.Root, "packaging", "netcd.service"))
            .Select(line => line.Split('=', count: 2)).Where(pair => pair.Length == 2)
            .SelectMany(pair => pair[1].Split(' '), (pair, value) => (Key: pair[0], Value: value))
            .ToLookup(setting => setting.Key, setting => setting.Value);

        Assert.Contains("etcd.service", settings["Conflicts"]);
        Assert.Empty(settings["Conflicts"].Except(settings["After"]));
    }
}
