using System.Diagnostics;
using System.Text.RegularExpressions;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>A line of <c>V3Calls/*.txt</c>: variables, <c>etcdutl</c> if it is meant, arguments, and input as in a shell.</summary>
/// <param name="Line">The line, in shell syntax.</param>
/// <param name="IsRead">Whether it follows <c>reads:</c>, not <c>writes:</c>. Both programs then run it on the same server.</param>
/// <param name="Differs">Whether it follows a line <c>differs: why</c>, so that the results must differ.</param>
internal sealed partial record V3Line(string Line, bool IsRead, bool Differs)
{
    public static IReadOnlyList<V3Line> Load(string name)
    {
        var (calls, isRead, differs) = (new List<V3Line>(), false, false);
        var lines = File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Differential", "V3Calls", $"{name}.txt"));
        foreach (var line in lines.Where(line => line is not ([] or ['#', ..])))
        {
            var isMarker = line.StartsWith("differs: ", StringComparison.Ordinal);
            if (line is "reads:" or "writes:")
            {
                isRead = line == "reads:";
            }
            else if (!isMarker)
            {
                calls.Add(new V3Line(line, isRead, differs));
            }

            differs = isMarker;
        }

        return calls;
    }

    /// <summary>Runs the call with netcdctl in this process or, given the path of each program, with the original.</summary>
    public async Task<CtlResult> RunAsync(IReadOnlyDictionary<string, string> placeholders, Func<string, string>? original)
    {
        var words = CallFile.SplitWords(Placeholder().Replace(Line, name => placeholders[name.Groups[1].Value])).ToList();
        var input = words is [.., "<<<", var text] ? text : null;
        var variables = words.TakeWhile(word => word.StartsWith("ETCDCTL_", StringComparison.Ordinal))
            .Select(word => word.Split('=', count: 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        words = words[variables.Count..(input is null ? ^0 : ^2)];
        var program = words is ["etcdutl", ..] ? "etcdutl" : "etcdctl";
        variables["ETCDCTL_API"] = "3";
        foreach (var (flag, value) in new[] { ("endpoints", placeholders["url"]), ("dial-timeout", "30s"), ("command-timeout", "30s") })
        {
            if (!Line.Contains($"--{flag}", StringComparison.Ordinal))
            {
                variables.TryAdd($"ETCDCTL_{flag.Replace('-', '_').ToUpperInvariant()}", value);
            }
        }

        words = program == "etcdutl" ? words[1..] : words;
        var result = original is null
            ? await Netcdctl.RunAsync(program, words, input ?? "", variables)
            : await RunProcessAsync(original(program), words, input ?? "", variables);
        return result with { Errors = LogLine().Replace(result.Errors, "") };
    }

    private static async Task<CtlResult> RunProcessAsync(
        string path, List<string> words, string input, Dictionary<string, string> variables)
    {
        var start =
            new ProcessStartInfo(path, words) { RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true };
        foreach (var (name, value) in variables)
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        using var output = new MemoryStream();
        var (copying, errors) = (process.StandardOutput.BaseStream.CopyToAsync(output), process.StandardError.ReadToEndAsync());
        try
        {
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The program has exited without reading its input.
        }

        await Task.WhenAll(process.WaitForExitAsync(), copying);
        return new CtlResult(process.ExitCode, ArgumentBytes.Decode(output.ToArray()), await errors);
    }

    [GeneratedRegex(@"\{([a-z0-9-]+)\}")]
    private static partial Regex Placeholder();

    /// <summary>Matches log lines, the summaries that netcdctl prints instead, and stty's complaint about the input.</summary>
    [GeneratedRegex(@"^(\{""level"":|stty: |\d{4}-\d\d-\d\dT\S+\t|restored snapshot |finished defragmenting ).*\n", RegexOptions.Multiline)]
    private static partial Regex LogLine();
}
