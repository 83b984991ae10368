using System.Buffers;
using System.Globalization;
using System.Text;
using Google.Protobuf;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.GoText;
using Netcd.Server.Lifecycle;

namespace Netcd.Ctl.Printing;

/// <summary>Prints results in the format of <c>--write-out</c>. Keys and values pass through as bytes, except to a terminal.</summary>
internal sealed class V3Output
{
    private readonly Invocation _call;
    private readonly OutputBuffer _buffer;
    private bool? _isHex; // Read at its first use, since etcdutl has no such flag.

    /// <exception cref="CommandException">The format is unknown.</exception>
    public V3Output(Invocation call)
    {
        _call = call;
        _buffer = new OutputBuffer(call.Console);
        var minor = call.IsEtcdctl ? ReleaseStamp.Read()?.Server.Minor : null;
        IsAtLeast36 = minor >= 6;
        IsAtLeast37 = minor >= 7;
        Format = call.Global.Text("write-out");
        if (!WriteOut.Choices.Contains(Format))
        {
            throw V3Exit.Error(
                V3Exit.BadFeature,
                call.IsEtcdctl ? "unsupported output format" : Mistakes.UnknownFormat(Format, "this command", WriteOut.Choices));
        }
    }

    public static CommandFlag WriteOut { get; } =
        new(FlagKind.Text, "write-out, w", "set the output format (fields, json, protobuf, simple, table)", "simple")
        {
            Choices = ["simple", "json", "table", "fields", "protobuf"],
        };

    public string Format { get; }

    /// <summary>Whether the program is a drop-in for etcdctl 3.6 or later, and so prints the same (decision 81).</summary>
    public bool IsAtLeast36 { get; }

    public bool IsAtLeast37 { get; }

    public bool IsHex => _isHex ??= _call.Global.Switch("hex");

    /// <summary>Formats a size in SI units, as etcdctl does: <c>20 kB</c>, <c>1.2 MB</c>.</summary>
    public static string Size(long bytes)
    {
        var exponent = bytes < 1000 ? 0 : (bytes.ToString(CultureInfo.InvariantCulture).Length - 1) / 3;
        var value = Math.Floor((bytes / Math.Pow(1000, exponent) * 10) + 0.5) / 10;
        var unit = exponent == 0 ? "B" : $"{" kMGTPE"[exponent]}B";
        return value < 10 && exponent > 0 ? $"{value:F1} {unit}" : $"{Math.Round(value, MidpointRounding.ToEven)} {unit}";
    }

    public static string Bool(bool value) => value ? "true" : "false";

    /// <summary>Prints a result and flushes it. Results of concurrent callers do not mix.</summary>
    /// <exception cref="CommandException">The result does not have this format.</exception>
    public void Print(V3Report result)
    {
        lock (_buffer)
        {
            switch (result.IgnoresFormat ? "simple" : Format)
            {
                case "simple":
                    result.Simple(this);
                    break;
                case "fields" when result.Fields is { } fields:
                    fields(this);
                    break;
                case "json" when result.Json is { } json && _call.Console.IsOutputTerminal:
                    Line(GoJsonObject.Encode(json()));
                    break;
                case "json" when result.Json is { } json:
                    GoJsonObject.Write(_buffer, json());
                    EndLine();
                    break;
                case "table" when result.Table is { } table:
                    Lines(table.Draw(hasBoxLines: IsAtLeast37));
                    break;
                case "protobuf" when result.Protobuf is { } message:
                    message.WriteTo(_buffer);
                    break;
                default:
                    throw V3Exit.Error(V3Exit.BadFeature, $"{Format} not supported as output format");
            }

            _buffer.Flush();
        }
    }

    /// <summary>Prints a line in any format.</summary>
    public void Print(string line) => Print(V3Report.Always(line));

    public void Line(string text) => Line(ArgumentBytes.Encode(text));

    public void Lines(IEnumerable<string> lines)
    {
        foreach (var line in lines)
        {
            Line(line);
        }
    }

    /// <summary>Prints a key or value on its own line, in hexadecimal with <c>--hex</c>.</summary>
    public void Data(ByteString bytes)
    {
        if (IsHex)
        {
            GoQuote.WriteHex(_buffer, bytes.Span);
            EndLine();
        }
        else
        {
            Line(bytes.Span);
        }
    }

    public void Field(string name, string text) => Line($"\"{name}\" : {text}");

    public void Field(string name, Int128 number) => Field(name, number.ToString(CultureInfo.InvariantCulture));

    public void Field(string name, bool value) => Field(name, Bool(value));

    public void Field(string name, ByteString bytes)
    {
        _buffer.Write(Encoding.UTF8.GetBytes($"\"{name}\" : "));
        GoQuote.Write(_buffer, bytes.Span);
        EndLine();
    }

    public void IdField(string name, ulong id) => Field(name, IsHex && IsAtLeast36 ? $"{id:x}" : $"{id}");

    public void LeaseField(string name, long id) =>
        Field(name, !IsHex || !IsAtLeast36 ? $"{id}" : id < 0 ? $"-{unchecked(-id):x15}" : $"{id:x16}");

    public void QuotedField(string name, string text) => Field(name, GoStrings.Quote(text));

    public void Header(ResponseHeader? header)
    {
        header ??= new ResponseHeader();
        IdField("ClusterID", header.ClusterId);
        IdField("MemberID", header.MemberId);
        if (header.Revision > 0 || !IsAtLeast36)
        {
            Field("Revision", header.Revision);
        }

        Field("RaftTerm", header.RaftTerm);
    }

    private void Line(ReadOnlySpan<byte> bytes)
    {
        _buffer.Write(_call.Console.IsOutputTerminal ? EscapeControls(bytes) : bytes);
        EndLine();
    }

    private void EndLine() => _buffer.Write("\n"u8);

    /// <summary>Escapes control characters and invalid UTF-8, so that stored data cannot send commands to the terminal.</summary>
    private static byte[] EscapeControls(ReadOnlySpan<byte> bytes)
    {
        var text = new StringBuilder();
        while (!bytes.IsEmpty)
        {
            var isValid = Rune.DecodeFromUtf8(bytes, out var rune, out var length) == OperationStatus.Done;
            text.Append(isValid && (!Rune.IsControl(rune) || rune.Value is '\n' or '\t')
                ? rune.ToString()
                : string.Concat(bytes[..length].ToArray().Select(part => $"\\x{part:x2}")));
            bytes = bytes[length..];
        }

        return Encoding.UTF8.GetBytes(text.ToString());
    }
}
