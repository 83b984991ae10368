namespace Netcd.Ctl.Output;

/// <summary>Terminal colors by meaning. The values are ECMA-48 SGR codes.</summary>
internal enum TerminalColor
{
    Plain = 0,
    Bad = 31,
    Good = 32,
    Warning = 33,
}
