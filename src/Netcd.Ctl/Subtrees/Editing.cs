using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Keys;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Subtrees;

/// <summary><c>edit</c>: opens a value in an editor, and saves it only if nobody changed the key meanwhile.</summary>
internal static class Editing
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var key = KeyInvocation.KeyOf(call);
        using var cluster = await Cluster.OpenAsync(call).ConfigureAwait(false);
        var before = await FindAsync(call, cluster, key).ConfigureAwait(false);
        if (before is { IsDirectory: true })
        {
            throw new CommandException(ExitCode.BadArguments, $"{key}: is a directory");
        }

        if (before?.Value?.Contains(SubtreeEntry.LostByte, StringComparison.Ordinal) == true)
        {
            throw new CommandException(
                ExitCode.BadArguments, $"{key} has bytes that are no UTF-8, which the API does not show. Write it from a file: netcdctl set {key} < FILE");
        }

        var folder = Directory.CreateTempSubdirectory("netcdctl-"); // Only its owner may read it.
        var file = Path.Combine(folder.FullName, "value");
        await File.WriteAllTextAsync(file, before?.Value ?? "").ConfigureAwait(false);
        try
        {
            await OpenEditorAsync(call, file).ConfigureAwait(false);
        }
        catch (CommandException)
        {
            folder.Delete(recursive: true);
            throw;
        }

        var edited = WithoutLineEndOfEditor(await ReadAsync(file).ConfigureAwait(false), before?.Value ?? "");
        if (edited == (before?.Value ?? ""))
        {
            folder.Delete(recursive: true);
            call.Console.Errors.WriteLine(before is null ? $"{key} was not created: it would be empty." : $"{key} is as it was.");
            return ExitCode.Done;
        }

        foreach (var line in LineDifference.Between(before?.Value ?? "", edited))
        {
            call.Console.Output.WriteLine(call.Console.Paint(line, line[0] == '+' ? Ink.Good : Ink.Bad));
        }

        await call.Console.Output.FlushAsync().ConfigureAwait(false);
        await SaveAsync(call, cluster, key, before, edited, file).ConfigureAwait(false);
        folder.Delete(recursive: true);
        return ExitCode.Done;
    }

    private static async Task SaveAsync(
        Invocation call, Cluster cluster, string key, KeyNode? before, string edited, string file)
    {
        var options = before is null
            ? new WriteOptions { PreviousExists = false }
            : new WriteOptions { PreviousIndex = before.ModifiedIndex, TimeToLive = before.TimeToLive };
        try
        {
            await cluster.Client.Keys.SetAsync(key, edited, options).ConfigureAwait(false);
        }
        catch (NetcdException problem)
        {
            throw new CommandException(
                ExitCode.ServerError, $"{Failure.Describe(call, problem)}\n{(problem.MayBeDone ? "It may be saved all the same" : "Nothing was saved")}. What you wrote is in {file}.");
        }
    }

    private static async Task<KeyNode?> FindAsync(Invocation call, Cluster cluster, string key)
    {
        try
        {
            return (await cluster.Client.Keys.GetAsync(key, new ReadOptions { Quorum = true }, cluster.Patience).ConfigureAwait(false)).Node;
        }
        catch (NetcdException missing) when (missing.ErrorCode == NetcdErrorCode.KeyNotFound)
        {
            return null;
        }
        catch (Exception problem) when (problem is NetcdException or OperationCanceledException)
        {
            throw new CommandException(ExitCode.ServerError, Failure.Describe(call, problem));
        }
    }

    private static async Task OpenEditorAsync(Invocation call, string file)
    {
        var editor = new[] { call.Variable("VISUAL"), call.Variable("EDITOR"), "vi" }.First(name => name.Length > 0);
        try
        {
            // A variable may hold options, too: "code --wait".
            using var process = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", $"{editor} \"$1\"", "sh", file]));
            await process!.WaitForExitAsync().ConfigureAwait(false);
            if (process.ExitCode != 0)
            {
                throw new CommandException(
                    ExitCode.BadArguments, $"The editor {editor} ended with exit code {process.ExitCode}; nothing was saved. Set EDITOR to choose another.");
            }
        }
        catch (Win32Exception problem)
        {
            throw new CommandException(ExitCode.BadArguments, $"The editor {editor} can't be started: {problem.Message}");
        }
    }

    /// <summary>As it is: other ways to read a file pass over a mark at its beginning, and over bytes that they do not know.</summary>
    private static async Task<string> ReadAsync(string file)
    {
        try
        {
            return new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true)
                .GetString(await File.ReadAllBytesAsync(file).ConfigureAwait(false));
        }
        catch (DecoderFallbackException)
        {
            throw new CommandException(
                ExitCode.BadArguments, $"The editor wrote bytes that are no UTF-8; let it write UTF-8. Nothing was saved. What you wrote is in {file}.");
        }
    }

    /// <summary>Editors end a file with a line end; a value that had none gets none.</summary>
    private static string WithoutLineEndOfEditor(string edited, string before) =>
        edited.EndsWith('\n') && !before.EndsWith('\n') ? edited[..^1] : edited;
}
