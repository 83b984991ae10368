using System.Security.Cryptography;
using Netcd.Ctl.V3.Cluster;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.V3;

public sealed class SnapshotFileStreamTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(0, 7)]
    [InlineData(256 * 1024, 32 * 1024)]
    [InlineData((256 * 1024) - 16, 1000)]
    [InlineData(17 << 20, 300_001)]
    public void The_hash_is_checked_however_the_bytes_arrive(int contentBytes, int messageBytes)
    {
        byte[] content = [.. Enumerable.Range(0, contentBytes).Select(static at => (byte)(at % 251))];
        byte[] snapshot = [.. content, .. SHA256.HashData(content)];

        Assert.True(Save(snapshot, messageBytes));
        Assert.True(snapshot.AsSpan().SequenceEqual(File.ReadAllBytes(_directory.Child("saved"))));
        Assert.False(Save(snapshot[..^1], messageBytes));
        snapshot[contentBytes / 2] ^= 1;
        Assert.False(Save(snapshot, messageBytes));
    }

    private bool Save(byte[] snapshot, int messageBytes)
    {
        using var file = File.Create(_directory.Child("saved"));
        using var stream = new SnapshotFileStream(file);
        foreach (var message in snapshot.Chunk(messageBytes))
        {
            stream.Write(message);
        }

        return stream.Finish();
    }
}
