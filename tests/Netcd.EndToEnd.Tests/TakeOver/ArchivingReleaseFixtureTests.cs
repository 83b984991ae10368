namespace Netcd.EndToEnd.Tests.TakeOver;

/// <summary>The same for a release that also wrote a continuous backup.</summary>
public abstract class ArchivingReleaseFixtureTests(string name) : ReleaseFixtureTests(name)
{
    private string[] Archive => ["--backup-url", PathOf("-archive"), "--backup-key-file", PathOf(".key")];

    [Fact]
    public Task The_continuous_backup_restores() => AssertRestoresAsync(Facts, hasV2: true, Archive);

    [Fact]
    public Task An_earlier_revision_restores() => AssertRestoresAsync(Facts["earlier"]!, hasV2: true, [.. Archive, "--revision", "40"]);
}
