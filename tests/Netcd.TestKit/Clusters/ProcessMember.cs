using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.TestKit.Clusters;

/// <summary>One member: its name, ports and data directory, and its process if one is running.</summary>
public sealed partial class ProcessMember(ServerProgram program, ServerOptions options) : IDisposable
{
    private readonly Lock _gate = new();
    private readonly StringBuilder _earlierLogs = new();
    private ServerProcess? _process;

    public ServerProgram Program { get; private set; } = program;

    public ServerOptions Options { get; set; } = options;

    public string Name => Options.Name;

    /// <inheritdoc cref="ProcessClusterOptions.UsesV2"/>
    public bool UsesV2 { get; init; } = true;

    /// <inheritdoc cref="ProcessClusterOptions.MountDisk"/>
    public MountedDisk? Disk { get; init; }

    /// <inheritdoc cref="ProcessClusterOptions.FaultyCalls"/>
    public DiskFaults? DiskFaults { get; init; }

    /// <summary>The member ID, set once the member has been healthy.</summary>
    public string Id { get; set; } = "";

    /// <summary>The cluster ID, set once the member has been healthy.</summary>
    public string ClusterId { get; private set; } = "";

    /// <summary>The ID of the running process, or null.</summary>
    public int? ProcessId
    {
        get
        {
            lock (_gate) // Writers read this while the test starts and stops processes.
            {
                return _process is { HasExited: false } ? _process.Id : null;
            }
        }
    }

    /// <summary>The process that was launched last.</summary>
    public ServerProcess Running => _process ?? throw new IOException($"{Name} was never started.");

    public bool IsPaused { get; private set; }

    /// <summary>Set while this member is partitioned from the others.</summary>
    public bool IsCutOff { get; set; }

    /// <summary>Whether a client can expect a response.</summary>
    public bool IsReachable => ProcessId is not null && !IsPaused && !IsCutOff;

    /// <summary>Everything that the processes of this member logged, oldest first.</summary>
    public string Log
    {
        get
        {
            lock (_gate)
            {
                return $"{_earlierLogs}{_process?.Log}";
            }
        }
    }

    public void Launch()
    {
        DisposeProcess();
        _process = ServerProcess.Launch(Program, Options);
    }

    /// <summary>Starts the member again on its data, and waits until it is healthy.</summary>
    public Task RestartAsync()
    {
        Launch();
        return WaitUntilHealthyAsync();
    }

    /// <summary>Starts the member, which must exit with a status and log the reason.</summary>
    public async Task AssertExitsAsync(int status, string reason)
    {
        Launch();
        Assert.Equal(status, await WaitForExitAsync());
        Assert.Contains(reason, Log, StringComparison.Ordinal);
    }

    /// <summary>Starts another program with this member's options and data.</summary>
    public void LaunchAs(ServerProgram program)
    {
        Program = program;
        Launch();
    }

    public async Task KillAsync()
    {
        await Running.KillAsync();
        IsPaused = false;
    }

    /// <summary>Stops the member gracefully and returns the exit status.</summary>
    public Task<int> StopAsync() => Running.StopAsync();

    public Task<int> WaitForExitAsync() => Running.WaitForExitAsync();

    /// <summary>Sends SIGSTOP, and returns once all threads have stopped.</summary>
    public void Pause()
    {
        IsPaused = true;
        Running.Signal(ChildProcess.Stop);
    }

    public void Resume()
    {
        Running.Signal(PosixSignal.SIGCONT);
        IsPaused = false;
    }

    /// <summary>Deletes the data directory.</summary>
    public void Wipe() => Directory.Delete(Options.DataDir, recursive: true);

    public Task<RawResponse> GetAsync(string target) => Running.GetAsync(target);

    public Task<RawResponse> SendAsync(RawRequest request) => Running.SendAsync(request);

    /// <summary>Writes a key through this member and asserts success.</summary>
    public async Task<RawResponse> PutAsync(string key, string value)
    {
        var response = await SendAsync(RawRequest.WithForm("PUT", $"/v2/keys{key}", $"value={value}"));
        Assert.True(response.Status is 200 or 201, $"{Name}: {response.Status} {response.Body}\n{LogTail()}");
        return response;
    }

    /// <summary>Waits until a local read on this member returns the value.</summary>
    public Task WaitForAsync(string key, string value)
    {
        JsonNode? last = null;
        return Poll.UntilAsync(
            $"{key} is {value} on {Name}",
            async () => $"{(last = await TryReadAsync($"/v2/keys{key}"))?["node"]?["value"]}" == value ? "yes" : null,
            explain: () => $"{last?.ToJsonString()}\n{LogTail()}");
    }

    /// <summary>Returns the response's JSON, or null if the request fails.</summary>
    /// <exception cref="ServerExitedException">The process exited.</exception>
    public async Task<JsonNode?> TryReadAsync(string target) =>
        await TryReadTextAsync(target) is { } text ? JsonNode.Parse(Encoding.Latin1.GetBytes(text)) : null;

    /// <summary>Returns the ID of this member's leader: empty if it knows none, and null if it follows one that it does not name.</summary>
    public async Task<string?> TryReadLeaderAsync()
    {
        if (UsesV2)
        {
            return $"{(await TryReadAsync("/v2/members/leader"))?["id"]}";
        }

        var metrics = await TryReadTextAsync("/metrics") ?? "";
        return metrics.Contains("\netcd_server_is_leader 1", StringComparison.Ordinal) ? Id
            : metrics.Contains("\netcd_server_has_leader 1", StringComparison.Ordinal) ? null
            : "";
    }

    /// <summary>Waits until the member serves quorum reads.</summary>
    public Task WaitUntilHealthyAsync() => WaitUntilHealthyAsync(Poll.Deadline);

    /// <summary>Waits until the member serves quorum reads, with the given deadline.</summary>
    public async Task WaitUntilHealthyAsync(TimeSpan deadline)
    {
        await Poll.UntilAsync($"{Name} is healthy", () => TryReadAsync("/health"), explain: LogTail, deadline);
        if (!UsesV2)
        {
            var metrics = await Poll.UntilAsync($"{Name} knows itself", () => TryReadTextAsync("/metrics"), explain: LogTail, deadline);
            Id = ServerId().Match(metrics).Groups[1].Value;
            return;
        }

        var members = await Poll.UntilAsync($"{Name} knows itself", () => TryReadAsync("/v2/members"), explain: LogTail, deadline);
        Id = members["members"]?.AsArray().SingleOrDefault(member => $"{member?["name"]}" == Name)?["id"]?.GetValue<string>()
            ?? throw new InvalidOperationException($"{Name} is not in {members.ToJsonString()}.");
        ClusterId = (await GetAsync("/v2/members")).Header("X-Etcd-Cluster-Id") ?? "";
    }

    /// <summary>Returns the last lines of the log.</summary>
    public string LogTail()
    {
        const int Lines = 40;
        return $"--- {Name} ({Program.Name})\n{string.Join('\n', Log.TrimEnd('\n').Split('\n').TakeLast(Lines))}\n";
    }

    public Task WaitForLogAsync(string text) => Poll.UntilAsync(
        $"{Name} logs '{text}'", () => Task.FromResult(Log.Contains(text, StringComparison.Ordinal) ? "yes" : null), LogTail);

    public void Dispose() => DisposeProcess();

    [GeneratedRegex("etcd_server_id\\{server_id=\"([0-9a-f]+)\"")]
    private static partial Regex ServerId();

    private async Task<string?> TryReadTextAsync(string target)
    {
        await ThrowIfExitedAsync();
        try
        {
            return await GetAsync(target) is { Status: 200 } response ? response.Body : null;
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            return null; // Not listening yet, not responding yet, or just exited.
        }
    }

    private async Task ThrowIfExitedAsync()
    {
        if (Running.HasExited)
        {
            var status = await Running.WaitForExitAsync();
            throw new ServerExitedException($"{Name} ended with status {status}.\n{LogTail()}");
        }
    }

    private void DisposeProcess()
    {
        lock (_gate)
        {
            _process?.Dispose();
            _earlierLogs.Append(_process?.Log);
            _process = null;
            IsPaused = false;
        }
    }
}
