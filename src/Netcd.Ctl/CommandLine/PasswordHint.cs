using Netcd.Client.V3;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>Remembers what is odd about a password that the user cannot see, and adds it to the error of a refused login.</summary>
/// <remarks>It is no error by itself: a password may end with a blank, and a cluster without authentication needs none.</remarks>
internal sealed class PasswordHint
{
    private static readonly string[] Refusals = ["password", "credentials", "authentication", V3Errors.PermissionDenied];

    private string? _hint;

    /// <param name="password">The password of a login.</param>
    /// <param name="source">Where it was read, such as <c>the file pw.txt</c>.</param>
    public void Inspect(string password, string source) =>
        _hint ??= password.Length == 0 ? $"the password in {source} is empty"
            : char.IsWhiteSpace(password[^1]) ? $"the password in {source} ends with a blank"
            : char.IsWhiteSpace(password[0]) ? $"the password in {source} begins with a blank"
            : null;

    /// <summary>Returns the message, with the hint if it is about a refusal.</summary>
    public string Explain(string message) =>
        _hint is null ? message
        : message.Contains(V3Errors.UserEmpty, StringComparison.Ordinal)
            ? message.Replace(V3Errors.UserEmpty, $"a login is required, but {_hint}", StringComparison.Ordinal)
        : Refusals.Any(word => message.Contains(word, StringComparison.OrdinalIgnoreCase)) ? $"{message.TrimEnd('\n')} ({_hint})"
        : message;

    public CommandException Explain(CommandException problem) => new(problem.ExitCode, Explain(problem.Message), problem.InnerException);
}
