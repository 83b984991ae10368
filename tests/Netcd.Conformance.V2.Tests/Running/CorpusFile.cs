using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V2.Tests.Running;

/// <summary>A file of requests; <c>Corpus/README.md</c> describes the format.</summary>
public sealed class CorpusFile
{
    private readonly string _name;
    private readonly string[] _lines;
    private readonly List<CorpusStep> _steps = [];
    private readonly List<string> _serverFlags = [];
    private string _title = string.Empty;
    private string? _accepted;
    private int _next;

    private CorpusFile(string name, string[] lines)
    {
        _name = name;
        _lines = lines;
    }

    public static string Folder { get; } = Path.Combine(AppContext.BaseDirectory, "Corpus");

    public IReadOnlyList<CorpusStep> Steps => _steps;

    /// <summary>The flags for both servers.</summary>
    public IReadOnlyList<string> ServerFlags => _serverFlags;

    /// <summary>Whether the servers make their own time-driven proposals, so that their Raft indexes drift apart.</summary>
    public bool RaftIndexDrifts { get; private set; }

    /// <summary>Whether the servers use TLS and require client certificates.</summary>
    public bool RequiresCertificates { get; private set; }

    public static IEnumerable<string> Names() =>
        Directory.GetFiles(Folder, "*.txt").Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal);

    /// <exception cref="FormatException">The file is malformed. The message gives the file and line.</exception>
    public static CorpusFile Load(string name)
    {
        var file = new CorpusFile(name, File.ReadAllLines(Path.Combine(Folder, name)));
        while (file._next < file._lines.Length)
        {
            file.ReadInstruction(file._lines[file._next++]);
        }

        return file;
    }

    private void ReadInstruction(string line)
    {
        if (line.Length == 0 || line[0] == '#')
        {
            return;
        }

        var (word, rest) = Split(line);
        switch (word)
        {
            case "==":
                _title = rest;
                break;
            case "flags":
                _serverFlags.AddRange(rest.Split(' '));
                break;
            case "raft-index-drifts":
                RaftIndexDrifts = true;
                break;
            case "client-certificates":
                RequiresCertificates = true;
                break;
            case "certificate":
                Add(new CorpusStep.Certificate(rest) { Location = CurrentLocation() });
                break;
            case "accept":
                _accepted = rest;
                break;
            case "watch":
                Add(new CorpusStep.Watch(Split(rest).Word, Unescape(Split(rest).Tail)) { Location = CurrentLocation() });
                break;
            case "events":
                Add(new CorpusStep.Events(Split(rest).Word, ParseInt(Split(rest).Tail)) { Location = CurrentLocation() });
                break;
            case "until":
                Add(new CorpusStep.Until(Split(rest).Word, Split(rest).Tail) { Location = CurrentLocation() });
                break;
            case "rest":
                Add(new CorpusStep.Rest(rest) { Location = CurrentLocation() });
                break;
            case "end":
                Add(new CorpusStep.End(rest) { Location = CurrentLocation() });
                break;
            case "drop":
                Add(new CorpusStep.Drop(rest) { Location = CurrentLocation() });
                break;
            case "await":
                Add(new CorpusStep.Await(Unescape(Split(rest).Word), Split(rest).Tail) { Location = CurrentLocation() });
                break;
            case "raw":
                Add(ReadRaw());
                break;
            case "times":
                Add(ReadRequest(Split(rest).Tail, ParseInt(Split(rest).Word)));
                break;
            default:
                Add(ReadRequest(line, times: 1));
                break;
        }
    }

    private void Add(CorpusStep step)
    {
        _steps.Add(step with { Accepted = _accepted });
        _accepted = null;
    }

    private CorpusStep.Raw ReadRaw()
    {
        var location = CurrentLocation();
        var text = ReadBody() ?? throw SyntaxError("'raw' needs lines that begin with '>'");
        return new CorpusStep.Raw(new RawRequest(Split(text).Word, Encoding.Latin1.GetBytes(text))) { Location = location };
    }

    private CorpusStep.Exchange ReadRequest(string requestLine, int times)
    {
        var location = CurrentLocation();
        var (method, target) = Split(requestLine);
        if (!target.StartsWith('/') && target != "*")
        {
            throw SyntaxError($"'{requestLine}' is no request");
        }

        List<(string Name, string Value)> headers = [];
        while (_next < _lines.Length && HeaderLine(_lines[_next]) is { } header)
        {
            headers.Add(header);
            _next++;
        }

        var body = ReadBody();
        if (body is not null && !headers.Any(header => header.Name == "Content-Type"))
        {
            headers.Add(("Content-Type", RawRequest.Form));
        }

        // An empty value omits the header, which removes a default.
        headers.RemoveAll(header => header.Value.Length == 0);
        RawRequest Request(int round) =>
            RawRequest.Create(method, ExpandRound(Unescape(target), round), headers, body is null ? null : ExpandRound(body, round));
        return new CorpusStep.Exchange(Request, requestLine, times) { Location = location };
    }

    private string? ReadBody()
    {
        StringBuilder? body = null;
        for (; _next < _lines.Length && _lines[_next].StartsWith('>'); _next++)
        {
            var line = _lines[_next];
            body ??= new StringBuilder();
            if (line.StartsWith(">* ", StringComparison.Ordinal))
            {
                var (count, text) = Split(line[3..]);
                body.Insert(body.Length, text, ParseInt(count));
            }
            else
            {
                body.Append(Unescape(line.Length > 2 ? line[2..] : string.Empty));
            }
        }

        return body?.ToString();
    }

    private static (string Name, string Value)? HeaderLine(string line)
    {
        var match = Regex.Match(line, "^([A-Za-z0-9-]+):(?: (.*))?$");
        return match.Success ? (match.Groups[1].Value, WithCredentials(Unescape(match.Groups[2].Value))) : null;
    }

    /// <summary>Converts a value of the form <c>as name:password</c> to HTTP Basic credentials.</summary>
    private static string WithCredentials(string value) => value.StartsWith("as ", StringComparison.Ordinal)
        ? $"Basic {Convert.ToBase64String(Encoding.Latin1.GetBytes(value["as ".Length..]))}"
        : value;

    private static string ExpandRound(string text, int round) =>
        text.Replace("{i}", round.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);

    // Returns the UTF-8 bytes as Latin-1 characters, and decodes \r \n \t \\ and \xHH, which stand for bytes that an editor cannot
    // show.
    private static string Unescape(string text) => Regex.Replace(
        Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(text)),
        @"\\(?:x([0-9a-fA-F]{2})|(.))",
        match => match.Groups[1].Success
            ? ((char)int.Parse(match.Groups[1].Value, NumberStyles.HexNumber, CultureInfo.InvariantCulture)).ToString()
            : match.Groups[2].Value switch { "r" => "\r", "n" => "\n", "t" => "\t", var other => other });

    private static (string Word, string Tail) Split(string text) =>
        text.Split(' ', 2) is [var word, var rest] ? (word, rest) : (text, string.Empty);

    private int ParseInt(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw SyntaxError($"'{text}' is no number");

    private string CurrentLocation() => $"{_name}:{_next} {_title}";

    private FormatException SyntaxError(string message) => new($"{CurrentLocation()}: {message}.");
}
