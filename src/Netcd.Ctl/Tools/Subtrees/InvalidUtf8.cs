using System.Security.Cryptography;
using System.Text;
using Netcd.Client;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>Finds the v2 keys and values that cannot be copied, because the API does not return their bytes.</summary>
/// <remarks>
/// A member writes the JSON escape of U+FFFD for each byte that is not UTF-8, and a real U+FFFD unescaped. A parser makes the two
/// equal. So a token is put behind the escape before parsing. It is random, because every fixed text is also a valid value.
/// </remarks>
internal static class InvalidUtf8
{
    public const string Reason = "it has bytes that are not valid UTF-8, which the v2 API does not return";

    private static readonly string Token = RandomNumberGenerator.GetHexString(16);

    public static string Mark { get; } = $"\ufffd{Token}";

    /// <summary>Returns the options for a client whose responses have a <see cref="Mark"/> for each such byte.</summary>
    public static NetcdClientOptions Marking(NetcdClientOptions options) =>
        options with { Wrap = sockets => new MarkingHandler(options.Wrap?.Invoke(sockets) ?? sockets) };

    public static bool IsIn(string? text) => text?.Contains(Mark, StringComparison.Ordinal) == true;

    /// <summary>Returns a key for a message, as other commands show it.</summary>
    public static string Show(string key) => SingleLine.Escape(key.Replace(Mark, "\ufffd", StringComparison.Ordinal));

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

            response.Content.Headers.ContentLength = null;
            return response;
        }
    }

    private sealed class MarkingStream(Stream json) : Stream
    {
        private readonly byte[] _token = Encoding.ASCII.GetBytes(Token);
        private readonly byte[] _input = new byte[16 * 1024];
        private ReadOnlyMemory<byte> _unread;
        private ReadOnlyMemory<byte> _dueToken;
        private int _matched; // The bytes of the escape so far, which may span two reads.

        public override bool CanRead => true;

        public override bool CanSeek => false;

        public override bool CanWrite => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

        private static ReadOnlySpan<byte> Escape => "\\ufffd"u8;

        private bool IsDrained => _unread.IsEmpty && _dueToken.IsEmpty;

        public override int Read(byte[] buffer, int offset, int count)
        {
            _unread = IsDrained ? _input.AsMemory(0, json.Read(_input)) : _unread;
            return CopyTo(buffer.AsSpan(offset, count));
        }

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            _unread = IsDrained ? _input.AsMemory(0, await json.ReadAsync(_input, cancellationToken)) : _unread;
            return CopyTo(buffer.Span);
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

        /// <summary>Copies the token if it is due, and otherwise the input up to the end of the next escape.</summary>
        private int CopyTo(Span<byte> output)
        {
            var count = 0;
            if (!_dueToken.IsEmpty)
            {
                count = Math.Min(output.Length, _dueToken.Length);
                _dueToken.Span[..count].CopyTo(output);
                _dueToken = _dueToken[count..];
                return count;
            }

            foreach (var next in _unread.Span[..Math.Min(output.Length, _unread.Length)])
            {
                output[count++] = next;

                // The second backslash of a pair starts no escape.
                _matched = next == Escape[_matched] ? _matched + 1 : next == '\\' && _matched > 1 ? 1 : 0;
                if (_matched == Escape.Length)
                {
                    _matched = 0;
                    _dueToken = _token;
                    break;
                }
            }

            _unread = _unread[count..];
            return count;
        }
    }
}
