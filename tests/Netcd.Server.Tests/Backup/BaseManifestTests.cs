using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Tests.Backup;

public sealed class BaseManifestTests
{
    private const int Version2Bytes = 9;

    [Theory]
    [InlineData(0, 7)]
    [InlineData(Version2Bytes, 7)]
    [InlineData(Version2Bytes + sizeof(long), 0)]
    public void The_fields_of_later_releases_may_be_absent(int absentBytes, long startMs)
    {
        using var bytes = new MemoryStream();
        using var output = new BinaryWriter(bytes);
        using var zeros = new BinaryReader(new MemoryStream(new byte[256]));
        var point = ArchivePoint.Read(zeros);
        var manifest = new BaseManifest(point, new ChainHead(point, 1, 2), 3, 4, 5, 6, StateHash: 9, HistoryStartMs: 7);
        manifest.Write(output);
        using var input = new BinaryReader(new MemoryStream(bytes.ToArray()[..^absentBytes]));

        Assert.Equivalent(manifest with { HistoryStartMs = startMs }, BaseManifest.Read(input), strict: true);
    }
}
