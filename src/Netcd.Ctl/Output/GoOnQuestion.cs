namespace Netcd.Ctl.Output;

/// <summary>Asks before a command destroys something.</summary>
internal static class GoOnQuestion
{
    /// <exception cref="CommandException">The user has not agreed.</exception>
    public static void Confirm(this Terminal console, string consequence)
    {
        console.Errors.Write($"{consequence} Go on? [y/N] ");
        console.Errors.Flush();
        if (console.ReadInputLine().Trim().ToUpperInvariant() is not ("Y" or "YES"))
        {
            throw new CommandException(ExitCode.BadArguments, "Nothing was changed.");
        }
    }
}
