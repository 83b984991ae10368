using System.Diagnostics;
using System.Globalization;
using System.Text;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.PauseTest;

// Measures write latency in an MVCC store with a large history. Arguments: millions of versions, seconds of writing.
CultureInfo.CurrentCulture = CultureInfo.InvariantCulture;
var versions = (args.Length > 0 ? int.Parse(args[0], provider: null) : 8) * 1_000_000;
var seconds = args.Length > 1 ? int.Parse(args[1], provider: null) : 20;

var store = new MvccStore();
var writer = new PacedWriter(store, keys: versions / 4);
var clock = Stopwatch.StartNew();
for (var i = 0; i < versions; i++)
{
    writer.Write();
}

Console.WriteLine($"{versions:N0} versions of {PacedWriter.ValueBytes} bytes written "
    + $"in {clock.Elapsed.TotalSeconds:F1} s; {GC.GetTotalMemory(forceFullCollection: true) >> 20:N0} MB in use");
Console.WriteLine(
    $"{PacedWriter.WritesPerSecond:N0} writes a second | longest write | of 10,000 one was slower than | collector's pauses, longest");

Report("alone", writer.Run(seconds, background: null));

var all = new RangeRequest(new KeyRange(Encoding.ASCII.GetBytes("k"), Encoding.ASCII.GetBytes("l")))
{
    Limit = 100_000,
    Revision = store.CurrentRevision,
};
Report("beside ranges of 100,000 keys at an old revision", writer.Run(seconds, background: () => store.Range(all)));

store.Compact(store.CurrentRevision - versions / 8);
Report("beside a compaction", writer.Run(seconds, background: null));
Console.WriteLine($"{GC.GetTotalMemory(forceFullCollection: true) >> 20:N0} MB in use");
GC.KeepAlive(store);

static void Report(string label, PauseResults pauses) => Console.WriteLine(
    $"{label} | {pauses.LongestWrite.TotalMilliseconds:F1} ms | {pauses.P9999Write.TotalMicroseconds:F0} us "
        + $"| {pauses.TotalGcPause.TotalMilliseconds:F0} ms, {pauses.LongestGcPause.TotalMilliseconds:F0} ms");
