using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Reading;

/// <summary>Tests how netcdctl reads the data directory of a running member.</summary>
public class DirectoryReaderTests
{
    [Theory]
    [InlineData(Dialect.Etcd23)]
    [InlineData(Dialect.Etcd34)]
    public void A_log_that_grows_during_the_read_is_intact_and_has_all_earlier_writes(Dialect dialect)
    {
        var disk = new MemoryFileSystem();
        using var member = TestDirectory.Bootstrap(disk, TestDirectory.Options(dialect));
        var last = 0UL;
        for (var write = 0; write < 50; write++)
        {
            Write();
        }

        disk.Reading = Write;
        var reader = new DirectoryReader(disk, TestDirectory.Options(dialect));
        var stored = reader.Read();
        var records = reader.ReadRecords().ToList();
        disk.Reading = null;

        Assert.Null(stored.Torn);
        Assert.InRange(stored.Content.Entries.Count, 50, (int)last - 1);
        Assert.All(records, record => Assert.Null(record.Problem));

        void Write() => member.Wal.Save(TestDirectory.State(term: 1, commit: last), [TestDirectory.Entry(term: 1, ++last, bytes: 300)]);
    }
}
