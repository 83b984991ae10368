using System.Globalization;

namespace Netcd.FaultTest.Clients;

/// <summary>Runs <c>go-client/main.go</c>, which uses etcd's own client as Debian has it.</summary>
internal static class GoClient
{
    private static readonly string Program = ServerProgram.InRepository("artifacts/fault-test/go-client");

    public static async Task BuildAsync()
    {
        ChildProcess.Succeed(ServerProgram.InRepository("eng/install-test-tools.sh"), "golang-etcd-server-dev");
        var build = await ChildProcess.RunAsync(
            Installed.Find("go"),
            ["build", "-o", Program, ServerProgram.InRepository("tests/Netcd.FaultTest/go-client/main.go")],
            new Dictionary<string, string>
            {
                ["GO111MODULE"] = "off",
                ["GOPATH"] = "/usr/share/gocode",
                ["GOCACHE"] = ServerProgram.InRepository("artifacts/go-cache"),
                ["CGO_ENABLED"] = "0",
            });
        if (build.Status != 0)
        {
            throw new IOException($"Go's client does not build:\n{build.Errors}");
        }
    }

    public static async Task RunAsync(Target target, Job job, CancellationToken stop)
    {
        string[] arguments =
        [
            $"-endpoints={string.Join(',', target.Urls)}", $"-ca={target.CaFile}", $"-cert={target.CertFile}", $"-key={target.KeyFile}",
            $"-user={Target.User}", $"-interval={IClient.Interval.TotalMilliseconds}ms", $"-timeout={IClient.Timeout.TotalMilliseconds}ms",
            $"-ttl={IClient.LockTtl.TotalSeconds}", $"-revision={job.StartRevision}", $"{job.Work}",
            job.Work == Work.Watch ? Observer.Key : job.Key,
        ];
        using var process = ChildProcess.Start(Program, arguments, new Dictionary<string, string>());
        using var timer = new PeriodicTimer(IClient.Interval);
        var readChars = 0;
        while (await timer.WaitForNextTickAsync(CancellationToken.None) && !stop.IsCancellationRequested)
        {
            var lines = process.Output[readChars..];
            readChars += lines.Length;
            Array.ForEach(lines.Split('\n', StringSplitOptions.RemoveEmptyEntries), line => Record(line, job.Log));
            job.Log.LastError = process.Errors;
        }
    }

    private static void Record(string line, ClientLog log)
    {
        switch (line.Split(' '))
        {
            case ["succeeded", var startedAt, var endedAt]:
                log.Calls.Enqueue(new Observation(TimeOf(startedAt), TimeOf(endedAt)));
                break;
            case ["failed", var startedAt]:
                log.Calls.Enqueue(new Observation(TimeOf(startedAt), Done: null));
                break;
            case ["value", var value, var seenAt]:
                log.Values.Enqueue((long.Parse(value, CultureInfo.InvariantCulture), TimeOf(seenAt)));
                break;
            case ["lost"]:
                log.HasLostLock = true;
                break;
            default:
                throw new FormatException($"Go's client has printed: {line}");
        }
    }

    private static DateTime TimeOf(string unixMs) => DateTime.UnixEpoch.AddMilliseconds(long.Parse(unixMs, CultureInfo.InvariantCulture));
}
