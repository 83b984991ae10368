using System.Security.Cryptography;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;

namespace Netcd.Ctl.V3.Cluster;

/// <summary>The <c>snapshot save</c> command. The file gets its name only when it is complete, verified and on disk.</summary>
internal static class SnapshotSaveCommand
{
    private const int SectorBytes = 512;

    private static readonly TimeSpan StatusTimeout = TimeSpan.FromSeconds(2);

    public static Command Command { get; } = new("save", "Stores an etcd node backend snapshot to a given file")
    {
        Arguments = "<filename>",
        Activity = "saving the snapshot",
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 1, "snapshot save expects one argument");
        using var session = new V3Session(call, waitsForever: true);
        if (session.Target.Endpoints is not [var endpoint])
        {
            throw Failed($"snapshot must be requested to one selected node, not multiple [{string.Join(' ', session.Target.Endpoints)}]");
        }

        var (path, client) = (call.Arguments[0], session.CreateClient(endpoint));
        using var timeout = new CancellationTokenSource(client.Options.RequestTimeout, call.Clock);
        using var stop = new CtrlCHandler(timeout.Token) { HandlesSigterm = true };
        string version;
        try
        {
            await V3Session.LoginAsync(client);
            await session.RequireMemberAsync(client);
            version = await SaveAsync(client, path, call.Console.Progress, stop.Token);
            if (await LacksLeaderAsync(client, call.Clock))
            {
                V3Session.Warn(
                    call, "the member has no leader, so the snapshot may be old; save one from a member with a quorum, if there is any",
                    "endpoint", endpoint);
            }
        }
        catch (NetcdV3Exception failure)
        {
            throw Failed(V3Session.Describe(failure));
        }
        catch (OperationCanceledException)
        {
            throw Failed(timeout.IsCancellationRequested ? "context deadline exceeded" : "context canceled");
        }
        catch (Exception failure) when (OutputFile.IsFailure(failure))
        {
            throw Failed($"could not write {path} ({failure.Message})");
        }

        session.Output.Print($"Snapshot saved at {path}");
        if (version.Length > 0)
        {
            session.Output.Print($"Server version {version}");
        }

        return ExitCode.Success;
    }

    /// <summary>A member that is cut off still serves snapshots, since a lost quorum needs them. False if it does not say.</summary>
    private static async Task<bool> LacksLeaderAsync(NetcdV3Client client, TimeProvider clock)
    {
        using var timeout = new CancellationTokenSource(StatusTimeout, clock);
        try
        {
            return (await client.Maintenance.StatusAsync(timeout.Token)).Leader == 0;
        }
        catch (Exception failure) when (failure is NetcdV3Exception or OperationCanceledException)
        {
            return false;
        }
    }

    /// <returns>The storage version; empty before 3.6.</returns>
    private static async Task<string> SaveAsync(
        NetcdV3Client client, string path, ProgressLine progress, CancellationToken cancellationToken)
    {
        using var file = Create(path);
        await using var content = new SnapshotFileStream(file.Stream);
        var (size, version) = await ReceiveAsync(client, content, progress, cancellationToken);
        if (size % SectorBytes != SHA256.HashSizeInBytes)
        {
            throw Failed($"sha256 checksum not found [bytes: {size}]");
        }

        if (!content.Finish())
        {
            throw Failed("the snapshot does not match its sha256 checksum, and was not saved; try again");
        }

        using var step = progress.Begin("waiting for the disk");
        file.Commit();
        return version;
    }

    private static async Task<(long Bytes, string Version)> ReceiveAsync(
        NetcdV3Client client, Stream file, ProgressLine progress, CancellationToken cancellationToken)
    {
        using var step = progress.Begin("saving the snapshot", ProgressUnit.Bytes, total: null);
        return await client.Maintenance.SnapshotWithProgressAsync(file, step.Set, cancellationToken);
    }

    private static OutputFile Create(string path)
    {
        try
        {
            return OutputFile.Create(path);
        }
        catch (Exception failure) when (failure is DirectoryNotFoundException or FileNotFoundException or UnauthorizedAccessException)
        {
            var part = path + OutputFile.PartSuffix;
            var reason = failure is UnauthorizedAccessException ? "permission denied" : "no such file or directory";
            throw Failed($"could not open {part} (open {part}: {reason})");
        }
    }

    private static CommandException Failed(string problem) => V3Exit.Error(V3Exit.Interrupted, problem);
}
