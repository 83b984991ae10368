using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Disk.Backend;
using Netcd.Mvcc.Persistence;
using Netcd.Server.Backup;
using Netcd.Wire.Buckets;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Shows the writing of keys that a replay has rebuilt. Their scratch file has no <c>ProgressFileSystem</c>.</summary>
/// <remarks>The keys are measured first, which reads no value, so that the pass that takes long has a total.</remarks>
internal sealed class ReplayedKeyPasses(ProgressLine line)
{
    private long? _bytes;

    /// <summary>Returns the same data, whose keys are counted as a part of the step that reads them.</summary>
    public static V3Data Count(V3Data data, Terminal console)
    {
        var passes = new ReplayedKeyPasses(console.Progress);
        return !console.IsErrorTerminal ? data : data with { Buckets = [.. data.Buckets.Select(passes.Count)] };
    }

    private BucketSource Count(BucketSource bucket) => bucket.Name != MvccBuckets.Keys ? bucket : bucket with
    {
        Read = visit => Read(bucket, visit),
        Measure = visit => Measure(bucket, visit),
    };

    private void Measure(BucketSource keys, PairVisitor visit) => Pass("measuring the keys", keys.Measure ?? keys.Read, visit);

    private void Read(BucketSource keys, PairVisitor visit)
    {
        if (_bytes is null)
        {
            Measure(keys, static (_, _) => { });
        }

        Pass("writing the keys", keys.Read, visit);
    }

    private void Pass(string name, Action<PairVisitor> read, PairVisitor visit)
    {
        var meter = line.Current?.BeginPart(name, _bytes);
        read((key, value) =>
        {
            visit(key, value);
            meter?.Add(key.Length + value.Length);
        });
        _bytes = meter?.Done;
    }
}
