using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Netcd.Client;
using Netcd.Client.Keys;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.Platform;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The <c>edit</c> command: opens a value in an editor, and saves it only if the key has not changed in the meantime.</summary>
internal static class EditCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        if (await ApiChoice.ChooseAsync(call) == EtcdApi.V3)
        {
            return await V3EditCommand.RunAsync(call);
        }

        var key = V2KeyInvocation.KeyOf(call);
        using var cluster = await V2Session.OpenAsync(call);
        var (before, _) = await cluster.SendAsync(
            (keys, timeout) => keys.FindAsync(key, new ReadOptions { Quorum = true }, mayBeBelowKey: false, timeout));
        if (before is { IsDirectory: true })
        {
            throw new CommandException(ExitCode.BadArguments, $"{key}: is a directory");
        }

        if (before?.Value?.Contains('\ufffd', StringComparison.Ordinal) == true)
        {
            throw new CommandException(
                ExitCode.BadArguments,
                $"{key} has bytes that are not valid UTF-8, which the API does not show. Write it from a file: netcdctl set {key} < FILE");
        }

        return await EditAsync(call, key, before?.Value, edited => SaveAsync(call, cluster, key, before, edited));
    }

    /// <summary>Opens a value in the editor, and shows and saves the change.</summary>
    /// <param name="call">The command invocation.</param>
    /// <param name="key">The key, for messages.</param>
    /// <param name="before">The value; null if the key does not exist.</param>
    /// <param name="save">Saves the new value. Returns the error, or null.</param>
    public static async Task<int> EditAsync(Invocation call, string key, string? before, Func<string, Task<string?>> save)
    {
        var folder = Directory.CreateTempSubdirectory("netcdctl-"); // Readable only by its owner.
        var file = Path.Combine(folder.FullName, "value");
        await File.WriteAllTextAsync(file, before ?? "");
        await call.Console.Errors.FlushAsync();
        try
        {
            await OpenEditorAsync(call, file);
        }
        catch (CommandException)
        {
            folder.Delete(recursive: true);
            throw;
        }

        var edited = TrimEditorNewline(await ReadAsync(file), before ?? "");
        if (edited == (before ?? ""))
        {
            folder.Delete(recursive: true);
            call.Console.Errors.WriteLine(
                $"{SingleLine.Escape(key)} {(before is null ? "was not created: it would be empty" : "is as it was")}.");
            return ExitCode.Success;
        }

        var changed = UnifiedDiff.Between(before, edited).Where(static line => line[0] is '+' or '-');
        UnifiedDiff.Print(call.Console, changed.Select(static line => line.Insert(1, " ")), indent: "");

        await call.Console.Output.FlushAsync();
        if (await save(edited) is { } error)
        {
            throw new CommandException(ExitCode.ServerError, $"{error}. What you wrote is in {file}.");
        }

        folder.Delete(recursive: true);
        return ExitCode.Success;
    }

    private static async Task<string?> SaveAsync(Invocation call, V2Session cluster, string key, KeyNode? before, string edited)
    {
        var options = before is null
            ? new WriteOptions { PreviousExists = false }
            : new WriteOptions { PreviousIndex = before.ModifiedIndex, TimeToLive = before.TimeToLive };
        try
        {
            await cluster.Client.Keys.SetAsync(key, edited, options);
            return null;
        }
        catch (NetcdException problem)
        {
            return $"{FailureMessages.Describe(call, problem)}\n"
                + (problem.MayBeDone ? "It may have been saved anyway" : "Nothing was saved");
        }
    }

    private static async Task OpenEditorAsync(Invocation call, string file)
    {
        var editor = new[] { call.Variable("VISUAL"), call.Variable("EDITOR"), SystemProcess.Current.DefaultEditor }
            .First(name => name.Length > 0);
        try
        {
            // Run it through a shell, because the variable may include options: "code --wait".
            using var process = Process.Start(SystemProcess.Current.ShellCommand(editor, file));
            await process!.WaitForExitAsync();
            if (process.ExitCode != 0)
            {
                throw new CommandException(
                    ExitCode.BadArguments,
                    $"The editor {editor} exited with code {process.ExitCode}; nothing was saved. Set EDITOR to choose another.");
            }
        }
        catch (Win32Exception problem)
        {
            throw new CommandException(ExitCode.BadArguments, $"The editor {editor} can't be started: {problem.Message}");
        }
    }

    /// <summary>Reads the file as strict UTF-8. Other ways of reading would drop a BOM and replace invalid bytes.</summary>
    private static async Task<string> ReadAsync(string file)
    {
        try
        {
            return new UTF8Encoding(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true)
                .GetString(await File.ReadAllBytesAsync(file));
        }
        catch (DecoderFallbackException)
        {
            throw new CommandException(
                ExitCode.BadArguments,
                $"The editor wrote invalid UTF-8; configure it to write UTF-8. Nothing was saved. What you wrote is in {file}.");
        }
    }

    /// <summary>Removes the trailing newline that editors add, unless the original value had one.</summary>
    private static string TrimEditorNewline(string edited, string before) =>
        !edited.EndsWith('\n') || before.EndsWith('\n') ? edited
        : edited.EndsWith(Environment.NewLine, StringComparison.Ordinal) ? edited[..^Environment.NewLine.Length]
        : edited[..^1];
}
