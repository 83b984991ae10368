using System.Text;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Subtrees;

namespace Netcd.Ctl.Tools.Reading;

/// <summary>Where an export goes. It is written while the keys are read, and a file gets its name only when it is complete.</summary>
internal static class ExportFile
{
    private const int ChunkChars = 32 * 1024;

    /// <summary>The start of YAML is valid too, and <c>import --delete</c> would remove the rest. An open quote is not.</summary>
    private const string Incomplete = "\n\"the export has failed here\n";

    /// <summary>A hyphen stands for standard output.</summary>
    public static string PathOf(Invocation call) => call.Arguments.Count < 2 ? "-" : call.Arguments[1];

    /// <summary>Writes keys for <c>import</c>. The entry of the directory itself names their API.</summary>
    /// <param name="call">Names the file and its format.</param>
    /// <param name="api">The API of the keys.</param>
    /// <param name="top">Their directory, for messages.</param>
    /// <param name="entries">In order. It is an error if there are none.</param>
    public static Task WriteKeysAsync(Invocation call, EtcdApi api, string top, IAsyncEnumerable<SubtreeEntry> entries)
    {
        var count = 0L;
        return WriteAsync(
            call,
            SubtreeFile.IsYaml(PathOf(call)) || call.Flags.Switch("yaml") || call.Format == "yaml"
                ? SubtreeYaml.WriteAsync(NameApiAsync())
                : SubtreeJson.WriteAsync(NameApiAsync(), isIndented: PathOf(call) != "-" || !call.WantsJson),
            () => Pluralizer.Of(count, $"key of {top} is", $"keys of {top} are"));

        async IAsyncEnumerable<SubtreeEntry> NameApiAsync()
        {
            await foreach (var entry in entries)
            {
                if (count++ == 0 && entry.Path != "")
                {
                    yield return new SubtreeEntry(Path: "", Value: null, TimeToLive: null) { Api = api };
                }

                yield return entry.Path == "" ? entry with { Api = api } : entry;
            }

            if (count == 0)
            {
                throw new CommandException(ExitCode.ServerError, $"There is no key {(api == EtcdApi.V2 ? "" : "in ")}{top}.");
            }
        }
    }

    /// <param name="call">Names the file.</param>
    /// <param name="pieces">The content.</param>
    /// <param name="summarize">Returns the start of the sentence that confirms it, such as "2 keys of /app are".</param>
    public static async Task WriteAsync(Invocation call, IAsyncEnumerable<string> pieces, Func<string> summarize)
    {
        var (path, chunk, hasBegun) = (PathOf(call), new StringBuilder(), false);
        OutputFile? file = null;
        try
        {
            await foreach (var piece in pieces)
            {
                if (chunk.Append(piece).Length >= ChunkChars)
                {
                    Flush(isLast: false);
                }
            }

            Flush(isLast: true);
        }
        catch when (hasBegun)
        {
            chunk.Clear().Append(Incomplete);
            Flush(isLast: false);
            throw;
        }
        finally
        {
            file?.Dispose();
        }

        if (path != "-")
        {
            call.Console.Errors.WriteLine($"{summarize()} in {path}.");
        }

        void Flush(bool isLast)
        {
            var text = chunk.ToString();
            chunk.Clear();
            hasBegun = true;
            if (path == "-")
            {
                call.Console.Output.Write(text);
                return;
            }

            try
            {
                file ??= OutputFile.Open(path);
                file.Stream.Write(Encoding.UTF8.GetBytes(text));
                if (isLast)
                {
                    file.Commit();
                }
            }
            catch (Exception problem) when (OutputFile.IsFailure(problem))
            {
                hasBegun = false; // It takes nothing more.
                var reason = problem is ArgumentOutOfRangeException ? "file too large" : problem.Message;
                throw new CommandException(ExitCode.BadArguments, $"{path} can't be written: {reason}");
            }
        }
    }
}
