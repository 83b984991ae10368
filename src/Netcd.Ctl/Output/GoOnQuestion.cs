namespace Netcd.Ctl.Output;

/// <summary>Asks before a command destroys something.</summary>
internal static class GoOnQuestion
{
    public static bool Confirm(this Terminal console, string consequence)
    {
        console.Errors.Write($"{consequence} Go on? [y/N] ");
        console.Errors.Flush();
        return console.ReadInputLine().Trim().ToUpperInvariant() is "Y" or "YES";
    }
}
