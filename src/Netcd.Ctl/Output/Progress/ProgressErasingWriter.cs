using System.Text;

namespace Netcd.Ctl.Output.Progress;

/// <summary>Standard output or error beside a <see cref="ProgressLine"/>. No command has to remember to erase the line.</summary>
internal sealed class ProgressErasingWriter(TextWriter writer, ProgressLine line) : TextWriter(writer.FormatProvider)
{
    public override Encoding Encoding => writer.Encoding;

    public override void Write(char value) => Write([value]);

    public override void Write(string? value) => Write(value.AsSpan());

    public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

    public override void Write(ReadOnlySpan<char> buffer)
    {
        if (buffer is [.., var last])
        {
            using var room = line.MakeRoom(writer, endsLine: last == '\n');
            writer.Write(buffer);
        }
    }

    public override void Flush() => line.Flush(writer);
}
