using System.Text.Unicode;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.SharedSource;

namespace Netcd.Ctl.Connections;

/// <summary>
/// Resolves credentials: <c>name:password</c>, or a name whose password comes from a file, an environment variable or a prompt.
/// </summary>
internal static class Credentials
{
    private const string NoToken = "netcdctl's own commands take no token. Give --user, or a client certificate.";

    /// <summary>Refuses a token for one of netcdctl's own commands, before a usage error could print it.</summary>
    /// <exception cref="CommandException">The arguments have <c>--auth-jwt-token</c>.</exception>
    public static void RejectToken(IEnumerable<string> arguments)
    {
        if (arguments.TakeWhile(static word => word != "--").Any(static word => word.Split('=')[0] == "--auth-jwt-token"))
        {
            throw new CommandException(ExitCode.BadArguments, $"--auth-jwt-token: {NoToken}");
        }
    }

    /// <summary>Returns the credentials of the command, or null to run it as a guest.</summary>
    public static (string Name, string Password)? OfCommand(Invocation call)
    {
        var user = call.Global.Text("username") is { Length: > 0 } flag ? flag : ReadVariable(call, "ETCDCTL_USERNAME");
        if (user.Length == 0 && !call.IsEtcdctlCommand && call.Variable("ETCDCTL_AUTH_JWT_TOKEN").Length > 0)
        {
            call.Console.Errors.WriteLine($"Note: ETCDCTL_AUTH_JWT_TOKEN is ignored: {NoToken}");
        }

        return user.Length == 0 ? null
            : call.Global.Text("password") is { Length: > 0 } password ? (user, RequireUtf8(password, "The password"))
            : OfLogin(call, user, call.Global.Text("password-file"), "ETCDCTL_PASSWORD", "Password: ");
    }

    /// <summary>As <see cref="Of"/>, and remembers what may explain a refusal of the login.</summary>
    public static (string Name, string Password) OfLogin(Invocation call, string text, string file, string variable, string prompt)
    {
        var login = Of(call, text, file, variable, prompt);
        if (!text.Contains(':', StringComparison.Ordinal) && (file.Length > 0 || call.Variable(variable).Length > 0))
        {
            call.PasswordHint.Inspect(login.Password, file.Length > 0 ? $"the file {file}" : variable);
        }

        return login;
    }

    /// <summary>Takes the password from the text, the file, the environment variable or a prompt, in that order.</summary>
    /// <exception cref="CommandException">The file cannot be read.</exception>
    public static (string Name, string Password) Of(Invocation call, string text, string file, string variable, string prompt)
    {
        RequireUtf8(text, "The user name or password on the command line");
        var colon = text.IndexOf(':', StringComparison.Ordinal);
        return colon >= 0
            ? (text[..colon], text[(colon + 1)..])
            : (text, PasswordFrom(call, file, variable, prompt));
    }

    /// <summary>Gets a password that is not on the command line.</summary>
    /// <exception cref="CommandException">The file cannot be read.</exception>
    public static string PasswordFrom(Invocation call, string file, string variable, string prompt)
    {
        if (file.Length > 0)
        {
            return Read(file);
        }

        return variable.Length > 0 && ReadVariable(call, variable) is { Length: > 0 } password
            ? password
            : RequireUtf8(call.Console.PromptForPassword(prompt), "The password");
    }

    /// <summary>The password is the file's first line.</summary>
    private static string Read(string file)
    {
        try
        {
            return SavedText.Decode(File.ReadAllBytes(file))?.Split(['\r', '\n'], count: 2)[0]
                ?? throw new CommandException(ExitCode.BadArguments, $"The password can't be read from {file}: {SavedText.NotUtf8}");
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(ExitCode.BadArguments, $"The password can't be read: {problem.Message}");
        }
    }

    /// <summary>The runtime has already replaced invalid bytes in a variable, so that different passwords may have become one.</summary>
    public static string ReadVariable(Invocation call, string name) => call.Variable(name).Contains('\ufffd', StringComparison.Ordinal)
        ? throw new CommandException(ExitCode.BadArguments, $"{name} is not UTF-8. Set it in UTF-8, or use a password file.")
        : call.Variable(name);

    public static string RequireUtf8(string text, string source) => Utf8.IsValid(ArgumentBytes.Encode(text))
        ? text
        : throw new CommandException(ExitCode.BadArguments, $"{source} is not UTF-8. Set the terminal to UTF-8.");
}
