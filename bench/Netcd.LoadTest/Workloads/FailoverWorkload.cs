using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Workloads.V3;

namespace Netcd.LoadTest.Workloads;

/// <summary>
/// Kills the leader with SIGKILL while a client with a short timeout writes to each follower. Measures the time to the next successful
/// write, and counts lost acknowledged writes. Then counts the v3 writes that fail at each <see cref="LeaderFault"/>.
/// </summary>
internal sealed class FailoverWorkload() : BenchWorkload("failover")
{
    private const int ValueBytes = 64;

    private static readonly TimeSpan TimeBeforeKill = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan TimeAfterKill = TimeSpan.FromSeconds(6);
    private static readonly TimeSpan RecoveryTimeout = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromMilliseconds(250);

    public override Measurement Measure(BenchTarget target)
    {
        var v2 = MeasureV2(target);
        return v2 with { Metrics = [.. v2.Metrics, .. LeaderFault.All.SelectMany(fault => fault.Measure(target.V3))] };
    }

    private static Measurement MeasureV2(BenchTarget target)
    {
        using var cluster = target.StartCluster();
        var leader = cluster.Leader;
        var writers = cluster.Members.Where(member => member != leader)
            .Select((member, number) => new Writer(member.Endpoint, $"failover{number}")).ToArray();
        Thread.Sleep(TimeBeforeKill);
        var killed = Stopwatch.GetTimestamp();
        leader.Kill();
        var exited = Stopwatch.GetTimestamp(); // The leader may still have committed a write that was sent before.
        Thread.Sleep(TimeAfterKill);
        var hasRecovered = SpinWait.SpinUntil(() => writers.Any(writer => writer.HasWrittenSince(exited)), RecoveryTimeout);
        var first = writers.Min(writer => writer.StopAndMeasure(killed, sentAfter: exited));
        var lost = writers.Sum(writer => writer.CountLost());
        return new Measurement(
            [
                new("ms to next write", first.TotalMilliseconds, Better.Lower),
                new("acknowledged writes lost", lost, Better.Lower),
            ],
            ErrorCount: hasRecovered ? 0 : 1);
    }

    /// <summary>Writes consecutive keys, each once.</summary>
    private sealed class Writer
    {
        private readonly IPEndPoint _server;
        private readonly string _prefix;
        private readonly Thread _thread;
        private readonly List<(int Key, long SentAt, long AnsweredAt)> _acknowledged = [];
        private long _lastAcknowledgedSentAt;
        private volatile bool _stopped;

        public Writer(IPEndPoint server, string prefix)
        {
            (_server, _prefix) = (server, prefix);
            _thread = new Thread(Run) { IsBackground = true };
            _thread.Start();
        }

        public bool HasWrittenSince(long time) => Volatile.Read(ref _lastAcknowledgedSentAt) > time;

        /// <summary>Returns the time from the start to the response of the first successful write that was sent late enough.</summary>
        public TimeSpan StopAndMeasure(long start, long sentAfter)
        {
            _stopped = true;
            _thread.Join();
            var first = _acknowledged.Find(write => write.SentAt > sentAfter);
            return first.SentAt > sentAfter ? Stopwatch.GetElapsedTime(start, first.AnsweredAt) : TimeSpan.MaxValue;
        }

        public int CountLost()
        {
            using var client = new BlockingHttpClient(_server);
            var template = V2RequestTemplate.Get(_prefix, "?quorum=true");
            return _acknowledged.Count(write => client.Send(template.For(write.Key)) / 100 != 2);
        }

        private void Run()
        {
            var template = V2RequestTemplate.Put(_prefix, ValueBytes);
            for (var key = 0; !_stopped;)
            {
                try
                {
                    using var client = new BlockingHttpClient(_server, RequestTimeout);
                    for (var status = 200; !_stopped && status / 100 == 2; key++)
                    {
                        var sentAt = Stopwatch.GetTimestamp();
                        status = client.Send(template.For(key));
                        if (status / 100 == 2)
                        {
                            _acknowledged.Add((key, sentAt, Stopwatch.GetTimestamp()));
                            Volatile.Write(ref _lastAcknowledgedSentAt, sentAt);
                        }
                    }
                }
                catch (Exception failure) when (failure is SocketException or IOException)
                {
                    key++; // The outcome is unknown, so skip this key.
                }
            }
        }
    }
}
