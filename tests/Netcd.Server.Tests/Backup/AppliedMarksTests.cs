using Netcd.Raft.Log;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Archiving;

namespace Netcd.Server.Tests.Backup;

public sealed class AppliedMarksTests
{
    [Fact]
    public void It_knows_the_newest_writes_and_judges_no_older_one()
    {
        var marks = new AppliedMarks(start: 0, countMin: 1500);
        for (var index = 2ul; index <= 10_000; index += 2)
        {
            marks.Add(MarkOf(index));
            Assert.True(marks.Contains(MarkOf(Math.Max(index, 3000) - 2998)));
        }

        Assert.Null(marks.Contains(MarkOf(2)));
        Assert.False(marks.Contains(MarkOf(9001)));
        Assert.False(marks.Contains(MarkOf(9000) with { RequestId = 1 }));
        marks.StartAfter(20_000);
        Assert.Null(marks.Contains(MarkOf(10_002)));

        static EntryMark MarkOf(ulong index) => new(new EntryId(Term: 2, index), RequestId: 7 * index);
    }
}
