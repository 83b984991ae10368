using System.Text.RegularExpressions;

namespace Netcd.EndToEnd.Tests.Alerts;

public sealed class AlertCoverageTests
{
    [Fact]
    public void Each_rule_has_a_drill_and_each_drill_has_a_rule() => Assert.Equal(
        Regex.Matches(Prometheus.Rules, @"- alert: (\w+)").Select(static rule => rule.Groups[1].Value).Order(StringComparer.Ordinal),
        typeof(AlertDrill).Assembly.GetTypes().Where(static type => type.IsSubclassOf(typeof(AlertDrill)))
            .SelectMany(static type => type.GetMethods()).Where(static method => method.IsDefined(typeof(FactAttribute), inherit: false))
            .Select(static method => method.Name).Order(StringComparer.Ordinal));
}
