using System.Diagnostics;
using System.Text;
using System.Text.Unicode;
using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Platform;
using Netcd.Server.Admission;
using Netcd.SharedSource;
using Netcd.Tls;

namespace Netcd.Rejoining;

/// <summary>A user name and password read from a file, which keeps them out of the process list.</summary>
/// <param name="Credentials">Encoded for HTTP Basic authentication (RFC 7617).</param>
/// <param name="Warning">A hint about a likely mistake, such as a trailing space; null if there is none.</param>
internal sealed record LoginFile(string Credentials, string? Warning)
{
    /// <summary>The name and the password as text, as the v3 API takes them.</summary>
    public (string User, string Password) Decode() =>
        Encoding.UTF8.GetString(Convert.FromBase64String(Credentials)).Split(':', count: 2) is [var user, var password]
            ? (user, password)
            : throw new UnreachableException("A login has a colon.");

    /// <summary>What to do when a cluster refuses a login, or the lack of one.</summary>
    public static string AdviceFor(LoginFile? refused) => refused is null
        ? "(give --rejoin-login-file with name:password of a user with the role root), or its --client-cert-file and --client-key-file"
        : "(--rejoin-login-file has no valid name:password of a user with the role root"
            + (refused.Warning is { } warning ? $"; {warning})" : ")");

    /// <exception cref="TlsFileException">The file contains no credentials.</exception>
    public static LoginFile Read(string flag, string file)
    {
        // A password is any bytes for etcd, so one in another encoding is passed on.
        var bytes = TlsFile.Read(flag, file);
        var line = FirstLineOf(SavedText.Decode(bytes) is { } text ? Encoding.UTF8.GetBytes(text)
            : bytes.AsSpan().Contains((byte)0) ? throw TlsFile.NotText(flag, file)
            : bytes);
        return line.IndexOf((byte)':') > 0
            ? new LoginFile(Convert.ToBase64String(line), FindWarning(line))
            : throw new TlsFileException(
                flag, file, line.IsEmpty ? "the file is empty" : "its first line is not name:password",
                "write those of a user with the role root, such as root:secret");
    }

    /// <summary>Reads a file that holds only the password of the user root.</summary>
    /// <exception cref="TlsFileException">The file contains no password that a client could send.</exception>
    public static LoginFile ReadRootPassword(string flag, string file)
    {
        var line = FirstLineOf(Encoding.UTF8.GetBytes(TlsFile.ReadText(flag, file)));
        var problem = line.IsEmpty ? "the file is empty"
            : line.Length > PasswordHash.KeyBytesMax ? $"its first line is longer than {PasswordHash.KeyBytesMax} bytes"
            : null;
        return problem is null
            ? new LoginFile(Convert.ToBase64String([.. "root:"u8, .. line]), FindWarning(line))
            : throw new TlsFileException(flag, file, problem, "write root's password there, and nothing else");
    }

    private static ReadOnlySpan<byte> FirstLineOf(byte[] content)
    {
        var text = content.AsSpan().TrimStart("\r\n"u8);
        return text.IndexOfAny((byte)'\r', (byte)'\n') is >= 0 and var end ? text[..end] : text;
    }

    private static string? FindWarning(ReadOnlySpan<byte> line) =>
        !Utf8.IsValid(line) ? "its first line is not in UTF-8: save it as UTF-8"
        : StrayText.Detect(Encoding.UTF8.GetString(line)) is { } stray ? $"{stray.Cause}: is that part of the password?"
        : null;

    /// <summary>
    /// Warns if other users can read the file. ssh rejects such files, but secrets are often mounted this way, and only briefly.
    /// </summary>
    public static IEnumerable<StartupNote> Notes(string flag, string file)
    {
        if (File.Exists(file) && SystemFiles.Current.IsReadableByOthers(file))
        {
            var advice = OperatingSystem.IsWindows() ? "restrict it with icacls" : "chmod 600 it";
            yield return new(
                LogLevel.Warning,
                $"{flag}: other users of this machine can read the password in {StrayText.Sanitize(file)} ({advice})");
        }
    }
}
