using Netcd.Client;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>Finds the v2 keys and values that cannot be copied, because the API does not return their bytes.</summary>
/// <remarks>
/// A member writes the JSON escape of U+FFFD for each byte that is not UTF-8, and a real U+FFFD unescaped. A parser makes the two
/// equal. So the escape is changed, before parsing, to that of the noncharacter U+FFFF.
/// </remarks>
internal static class InvalidUtf8
{
    public const char Mark = '\uffff';

    public const string Reason = "it has bytes that are not valid UTF-8, which the v2 API does not return";

    /// <summary>Returns the options for a client whose responses have a <see cref="Mark"/> for each such byte.</summary>
    public static NetcdClientOptions Marking(NetcdClientOptions options) =>
        options with { Wrap = sockets => new MarkingHandler(options.Wrap?.Invoke(sockets) ?? sockets) };

    public static bool IsIn(string? text) => text?.Contains(Mark, StringComparison.Ordinal) == true;

    /// <summary>Returns a key for a message, as other commands show it.</summary>
    public static string Show(string key) => SingleLine.Escape(key.Replace(Mark, '\ufffd'));

    private sealed class MarkingHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            var original = response.Content;
            var json = await original.ReadAsStreamAsync(cancellationToken);
            response.Content = new StreamContent(new MarkingStream(json));
            foreach (var (name, values) in original.Headers)
            {
                response.Content.Headers.TryAddWithoutValidation(name, values);
            }

            return response;
        }
    }

    private sealed class MarkingStream(Stream json) : Stream
    {
        private int _matched; // The bytes of the escape so far, which may span two reads.

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        private static ReadOnlySpan<byte> Escape => "\\ufffd"u8;

        public override int Read(byte[] buffer, int offset, int count) => Replace(buffer.AsSpan(offset, json.Read(buffer, offset, count)));

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var count = await json.ReadAsync(buffer, cancellationToken);
            return Replace(buffer.Span[..count]);
        }

        public override void Flush()
        {
        }

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();

        public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

        protected override void Dispose(bool disposing)
        {
            json.Dispose();
            base.Dispose(disposing);
        }

        private int Replace(Span<byte> bytes)
        {
            foreach (ref var next in bytes)
            {
                // The second backslash of a pair starts no escape.
                _matched = next == Escape[_matched] ? _matched + 1 : next == '\\' && _matched > 1 ? 1 : 0;
                if (_matched == Escape.Length)
                {
                    (next, _matched) = ((byte)'f', 0);
                }
            }

            return bytes.Length;
        }
    }
}
