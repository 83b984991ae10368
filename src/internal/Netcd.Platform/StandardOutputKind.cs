namespace Netcd.Platform;

/// <summary>Selects standard output or standard error. The values are their Unix descriptors.</summary>
public enum StandardOutputKind
{
    Output = 1,
    Error = 2,
}
