namespace Netcd.Server.Options;

/// <summary>How much the flags of a start insist on a new cluster.</summary>
public enum Forcing
{
    None,
    UnlessQuorum,
    DespiteQuorum,
}
