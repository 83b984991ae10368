namespace Netcd.Flags;

/// <summary>The flag values from one source: the command line, the environment or a file.</summary>
internal abstract class FlagSource
{
    public Dictionary<Flag, string> Values { get; } = [];

    /// <summary>Flags that appear to be set but have no valid value.</summary>
    public List<Flag> InvalidFlags { get; } = [];

    /// <summary>Returns the flag's name in this source, such as "--data-dir" or "ETCD_DATA_DIR".</summary>
    public abstract string NameOf(Flag flag);

    /// <summary>Describes where the value was set, such as "variable ETCD_DATA_DIR".</summary>
    public abstract string OriginOf(Flag flag);
}
