using System.Net.Security;
using System.Runtime.InteropServices;
using Netcd.TestKit.RawHttp;

namespace Netcd.TestKit.Processes;

/// <summary>A running etcd or netcd.</summary>
public sealed class ServerProcess : IDisposable
{
    private readonly ChildProcess _process;

    private ServerProcess(ServerProgram program, ServerOptions options, ChildProcess process)
    {
        Program = program;
        Options = options;
        _process = process;
    }

    public ServerProgram Program { get; }

    public ServerOptions Options { get; }

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>Everything the server logged.</summary>
    public string Log => _process.Output + _process.Errors;

    /// <summary>Starts a server and waits until it has a leader, knows the cluster version and serves clients.</summary>
    /// <exception cref="ServerExitedException">The process exited instead.</exception>
    public static async Task<ServerProcess> StartAsync(ServerProgram program, ServerOptions options)
    {
        var server = Launch(program, options);
        try
        {
            await Poll.UntilAsync($"{program.Name} answers", server.ProbeAsync, explain: () => server.Log);
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    /// <summary>Starts a server without waiting for anything.</summary>
    public static ServerProcess Launch(ServerProgram program, ServerOptions options)
    {
        string[] flags = [.. program.Arguments, .. options.Arguments(), .. program.IsEtcd ? [] : options.NetcdFlags];
        flags = options.SettingsFile is { } file ? ["--config-file", SettingsFile.CopyWith(file, flags)] : flags;
        string[] command = [.. options.Launcher, program.Path, .. flags];
        var environment = new Dictionary<string, string>(options.Environment);
        if (options.HeapMiB is { } heap)
        {
            environment["DOTNET_GCHeapHardLimit"] = $"{(long)heap << 20:X}";
            environment["GOMEMLIMIT"] = $"{heap}MiB";
        }

        return new ServerProcess(program, options, ChildProcess.Start(command[0], command[1..], environment));
    }

    /// <exception cref="IOException">The server is not listening, or rejects this client.</exception>
    public Task<RawConnection> ConnectAsync() => ConnectAsync(Options.ClientTls);

    /// <summary>Connects with TLS options other than <see cref="ServerOptions.ClientTls"/>.</summary>
    /// <exception cref="IOException">The server is not listening, or rejects this client.</exception>
    public Task<RawConnection> ConnectAsync(SslClientAuthenticationOptions? tls) => tls is null
        ? RawConnection.OpenAsync(Options.Address, Options.ClientPort)
        : RawConnection.OpenAsync(Options.Address, Options.ClientPort, tls);

    /// <summary>Sends one request on a new connection.</summary>
    public async Task<RawResponse> SendAsync(RawRequest request)
    {
        using var connection = await ConnectAsync();
        return await connection.ExchangeAsync(request);
    }

    public Task<RawResponse> GetAsync(string target) => SendAsync(RawRequest.Get(target));

    public void Signal(PosixSignal signal) => _process.Signal(signal);

    public Task<int> WaitForExitAsync() => _process.WaitForExitAsync();

    /// <summary>Stops the server with SIGTERM and returns its exit status.</summary>
    public async Task<int> StopAsync()
    {
        Signal(PosixSignal.SIGTERM);
        return await WaitForExitAsync();
    }

    /// <summary>Kills the server with SIGKILL to simulate a crash.</summary>
    public async Task KillAsync()
    {
        Signal(PosixSignal.SIGKILL);
        await WaitForExitAsync();
    }

    /// <summary>Afterwards, <see cref="Log"/> is complete.</summary>
    public void Dispose()
    {
        if (HasExited)
        {
            _process.WaitForOutput();
        }

        _process.Dispose();
    }

    private async Task<RawResponse?> ProbeAsync()
    {
        if (HasExited)
        {
            var status = await WaitForExitAsync();
            throw new ServerExitedException($"{Program.Name} ended with status {status}.\n{Log}");
        }

        try
        {
            // Does not read a key, because that would count in the statistics.
            var response = await GetAsync("/version");
            return response.Body.Contains("not_decided", StringComparison.Ordinal) ? null : response;
        }
        catch (IOException)
        {
            return null; // Not listening yet.
        }
    }
}

/// <summary>A server exited during startup. The message contains its log.</summary>
public sealed class ServerExitedException(string message) : IOException(message);
