using System.Globalization;
using Grpc.Core;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;

namespace Netcd.Ctl.Connections;

/// <summary>The clients and the output of one v3 command.</summary>
internal sealed class V3Session : IDisposable
{
    public const string DeadlineExceeded = "context deadline exceeded";

    private readonly List<NetcdV3Client> _clients = [];
    private readonly V3FailureLog _failures;
    private readonly Invocation _call;

    /// <param name="call">The invocation.</param>
    /// <param name="waitsForever">Whether the command has no timeout unless <c>--command-timeout</c> is given, as in etcdctl.</param>
    /// <exception cref="CommandException">A flag or variable is invalid.</exception>
    public V3Session(Invocation call, bool waitsForever)
    {
        (_call, _failures) = (call, new V3FailureLog(call));
        V3Variables.Apply(call);
        Output = new V3Output(call);
        Target = V3Target.OfGlobalFlags(
            call,
            waitsForever && !call.Global.IsGiven("command-timeout")
                ? Timeout.InfiniteTimeSpan
                : V3Target.Clamp(call.Global.Duration("command-timeout"), TimeSpan.Zero));
    }

    public V3Target Target { get; }

    public V3Output Output { get; }

    /// <summary>Runs a command that prints one result.</summary>
    /// <param name="call">The invocation.</param>
    /// <param name="waitsForever">Whether the command has no default timeout.</param>
    /// <param name="send">Sends the requests.</param>
    /// <param name="result">Describes the response.</param>
    /// <param name="fail">Creates the exception from the text of a failure; null for exit code 1 and the text alone.</param>
    public static async Task<int> RunAsync<T>(
        Invocation call, bool waitsForever, Func<NetcdV3Client, Task<T>> send, Func<T, V3Report> result,
        Func<string, Exception>? fail = null)
    {
        using var session = new V3Session(call, waitsForever);
        var client = await session.ConnectAsync();
        try
        {
            await session.RequireMemberAsync(client);
            session.Output.Print(result(await send(client)));
            return ExitCode.Success;
        }
        catch (NetcdV3Exception failure) when (fail is not null)
        {
            throw fail(Describe(failure));
        }
    }

    /// <summary>Formats a failure as etcd's Go client does.</summary>
    public static string Describe(NetcdV3Exception failure) =>
        failure.Message.StartsWith("etcdserver: ", StringComparison.Ordinal) ? failure.Message
        : failure.Status == StatusCode.DeadlineExceeded ? DeadlineExceeded
        : $"rpc error: code = {(failure.Status == StatusCode.Cancelled ? "Canceled" : failure.Status)} desc = {failure.Message}";

    /// <summary>Prints a warning as a JSON log line, which is what tools that wrap etcdctl expect besides its error.</summary>
    public static void Warn(Invocation call, string message, string field, string value)
    {
        var line = new GoJsonObject().Text("level", "warn").Text("ts", DateTime.UtcNow.ToString("O", CultureInfo.InvariantCulture))
            .Text("msg", message).Text(field, value);
        lock (call.Console.Errors)
        {
            call.Console.Note(line.ToString());
        }
    }

    /// <summary>A command without a timeout waits for a slow member. Only under etcdctl's name does it wait for a missing one.</summary>
    /// <exception cref="NetcdV3Exception">No member has accepted a connection within the default timeout.</exception>
    public async Task RequireMemberAsync(NetcdV3Client client)
    {
        if (_call.IsEtcdctl || client.Options is { UserName: not null } || client.Options.RequestTimeout != Timeout.InfiniteTimeSpan)
        {
            return; // A login has a timeout of its own.
        }

        var status = (Task)client.Maintenance.StatusAsync();
        do
        {
            await status.WaitAsync(_call.Global.Duration("command-timeout"), _call.Clock)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // A refusal shows that there is a member.
        }
        while (!status.IsCompleted && (_call.LastFailures.Count < client.Options.Endpoints.Distinct().Count()
            || V3FailureLog.DescribeUnreachable(_call) is null));

        if (!status.IsCompleted)
        {
            throw new NetcdV3Exception(StatusCode.DeadlineExceeded, DeadlineExceeded);
        }
    }

    public Task<NetcdV3Client> ConnectAsync() => ConnectAsync(Target);

    /// <summary>Creates a client and logs in.</summary>
    /// <exception cref="CommandException">The login failed.</exception>
    public async Task<NetcdV3Client> ConnectAsync(V3Target target)
    {
        var client = CreateClient(target);
        try
        {
            await LoginAsync(client);
            return client;
        }
        catch (NetcdV3Exception failure)
        {
            throw V3Exit.Error(V3Exit.BadConnection, Describe(failure));
        }
    }

    /// <summary>Creates a client for one endpoint, which logs in at its first request.</summary>
    public NetcdV3Client CreateClient(string endpoint) => CreateClient(Target with { Endpoints = [endpoint] });

    /// <summary>Logs in within <c>--dial-timeout</c> for each endpoint.</summary>
    public static async Task LoginAsync(NetcdV3Client client)
    {
        if (client.Options.UserName is null)
        {
            return;
        }

        var options = client.Options;
        using var timeout = new CancellationTokenSource(
            V3Target.Clamp(options.ConnectTimeout * options.Endpoints.Count, TimeSpan.Zero), options.Time);
        try
        {
            await client.LoginAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            var failure = new NetcdV3Exception(StatusCode.DeadlineExceeded, "no login within --dial-timeout");
            options.OnTransientFailure?.Invoke(failure);
            throw failure;
        }
    }

    public void Dispose() => _clients.ForEach(client => client.Dispose());

    private NetcdV3Client CreateClient(V3Target target)
    {
        if (target.Endpoints.Count == 0)
        {
            throw V3Exit.Error(V3Exit.BadConnection, "etcdclient: no available endpoints");
        }

        var client = new NetcdV3Client(
            target.Options with { Endpoints = [.. target.Endpoints.Select(target.UrlOf)], OnTransientFailure = _failures.Add });
        lock (_clients)
        {
            _clients.Add(client);
        }

        return client;
    }
}
