using Netcd.Ctl.Tools.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Certificates;

public sealed class MemberSettingsFileTests
{
    [Fact]
    public void A_new_member_is_not_told_to_copy_a_listener_or_what_unlocks_it()
    {
        using var other = new TemporaryDirectory();
        File.WriteAllText(
            other.Child(MemberSettingsFile.Name),
            "console-urls: a\nconsole-without-client-cert: true\nbackup-url: b\nlisten-metrics-urls: c\nlisten-client-http-urls: d\n");

        var note = Assert.Single(MemberSettingsFile.NoteMissing(settings: "", [other.Path]));

        Assert.Contains("other members have: backup-url. ", note, StringComparison.Ordinal);
    }
}
