namespace Netcd.Mvcc;

/// <summary>Counts the keys that deletions and revocations go through, and reports each slice of them. Driver thread only.</summary>
internal sealed class WorkMeter
{
    private int _keys;

    /// <summary>The default takes about a millisecond.</summary>
    public int SliceKeys { get; set; } = 1024;

    public Action? OnSlice { get; set; }

    public void CountKey()
    {
        if (++_keys >= SliceKeys)
        {
            _keys = 0;
            OnSlice?.Invoke();
        }
    }
}
