using System.Diagnostics;
using System.Net.Sockets;
using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Http;
using Netcd.LoadTest.Measures;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Servers;

/// <summary>A running server with its own data directory and ports.</summary>
internal sealed class BenchServer : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(10);

    private static readonly byte[] ProbePut = V2RequestTemplate.BuildPut("started", "1");

    private readonly string _command;
    private readonly MemberSpec _spec;
    private Process _process;

    /// <summary>
    /// Starts the server without waiting for it to be ready. Call on the main thread only: the server is killed when the calling thread
    /// exits.
    /// </summary>
    /// <param name="command">The program and its first arguments, in shell syntax.</param>
    /// <param name="folder">The folder for its data and log. Must not exist.</param>
    /// <param name="spec">The member's bootstrap settings.</param>
    /// <param name="usesTls">Whether it also has a TLS port, which all gRPC clients then use.</param>
    /// <param name="flags">The first <see cref="ExtraFlags"/>.</param>
    public BenchServer(string command, string folder, MemberSpec spec, bool usesTls = false, string flags = "")
    {
        ExtraFlags = flags;
        _spec = spec;
        _command = command;
        Folder = folder;
        Directory.CreateDirectory(folder);
        Endpoint = new BenchEndPoint(FreePort.Find(), usesTls ? FreePort.Find() : null);
        _process = Start();
    }

    public BenchEndPoint Endpoint { get; }

    /// <summary>The folder of its data directory and log file.</summary>
    public string Folder { get; }

    /// <summary>Additional flags for the next start.</summary>
    public string ExtraFlags { get; set; }

    public bool IsRunning { get; private set; } = true;

    public MemberSpec Spec => _spec;

    public int ProcessId => _process.Id;

    /// <summary>The path of its <c>db</c> file.</summary>
    public string BackendPath => $"{Folder}/data/member/snap/db";

    /// <inheritdoc cref="ProcessUsage.OwnBytes"/>
    public double OwnMB => ProcessUsage.OwnBytes(_process.Id) / 1e6;

    /// <summary>The user and system CPU time so far.</summary>
    public TimeSpan Cpu => ProcessUsage.Cpu(_process.Id);

    public double RssMB => ProcessUsage.RssBytes(_process.Id) / 1e6;

    /// <summary>The size of its data directory.</summary>
    public double DiskMB => Directory.EnumerateFiles(Folder + "/data", "*", SearchOption.AllDirectories)
        .Sum(file => new FileInfo(file).Length) / 1e6;

    /// <summary>Retries the request until it gets a 2xx response.</summary>
    public void WaitFor(byte[] request) => WaitUntil(() =>
    {
        using var client = new BlockingHttpClient(Endpoint);
        return client.Send(request) / 100 == 2;
    });

    /// <summary>Retries a v3 call until its response has at least the given number of bytes.</summary>
    public void WaitFor(GrpcCallTemplate call, int key, int minBytes = 1) =>
        WaitUntil(() => BlockingGrpcClient.CallOnce(Endpoint, call, key) >= minBytes);

    /// <summary>Returns whether a write succeeds within the timeout.</summary>
    public bool TryWrite(TimeSpan timeout) => Try(() =>
    {
        using var client = new BlockingHttpClient(Endpoint, timeout);
        return client.Send(ProbePut) / 100 == 2;
    });

    private void WaitUntil(Func<bool> attempt)
    {
        var start = Stopwatch.GetTimestamp();
        while (!Try(attempt))
        {
            if (_process.HasExited || Stopwatch.GetElapsedTime(start) > StartTimeout)
            {
                throw new InvalidOperationException($"A server does not answer: {_command}\n{LogText()}");
            }

            Thread.Sleep(millisecondsTimeout: 1);
        }
    }

    public void WaitUntilWritable() => WaitFor(ProbePut);

    /// <summary>Sends SIGKILL and restarts the server on its existing data.</summary>
    public void KillAndRestart()
    {
        Kill();
        Restart();
    }

    /// <summary>Sends SIGTERM without waiting for the exit. See <see cref="WaitForExit"/>.</summary>
    public void Terminate()
    {
        using var kill = Process.Start("kill", ["-TERM", $"{_process.Id}"]);
        kill.WaitForExit();
    }

    public void WaitForExit()
    {
        _process.WaitForExit();
        _process.Dispose();
        IsRunning = false;
    }

    public void Kill()
    {
        _process.Kill();
        WaitForExit();
    }

    /// <summary>Restarts the stopped server on its existing data.</summary>
    public void Restart()
    {
        _process = Start();
        IsRunning = true;
    }

    public void Dispose()
    {
        if (IsRunning)
        {
            Kill();
        }

        Directory.Delete(Folder, recursive: true);
    }

    private Process Start()
    {
        var client = $"http://{Endpoint}";
        var hasCertificate = ExtraFlags.Contains("--cert-file", StringComparison.Ordinal);
        var tls = Endpoint.Tls is null ? "" : $",https://{Endpoint.Tls} {(hasCertificate ? "" : BenchTls.WriteFiles(Folder))}";
        var flags = $"--data-dir '{Folder}/data' --listen-client-urls {client}{tls} --advertise-client-urls {client} " +
            $"--listen-peer-urls {_spec.ListenPeerUrl} --initial-advertise-peer-urls {_spec.PeerUrl} " +
            $"--name {_spec.Name} --initial-cluster {_spec.InitialCluster} --enable-v2 {ExtraFlags}";

        // setpriv kills the server when this process exits, for whatever reason.
        var line = $"exec setpriv --pdeathsig KILL -- {_command} {flags} >>'{Folder}/log' 2>&1";
        return Process.Start(new ProcessStartInfo("/bin/sh") { ArgumentList = { "-c", line } })
            ?? throw new InvalidOperationException("/bin/sh did not start.");
    }

    private static bool Try(Func<bool> attempt)
    {
        try
        {
            return attempt();
        }
        catch (Exception refused) when (refused is SocketException or IOException)
        {
            return false;
        }
    }

    /// <summary>Returns the end of its log.</summary>
    public string LogText()
    {
        var log = Path.Combine(Folder, "log");
        return File.Exists(log) ? string.Join('\n', File.ReadLines(log).TakeLast(10)) : "";
    }
}
