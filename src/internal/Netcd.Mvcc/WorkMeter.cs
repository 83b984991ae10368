namespace Netcd.Mvcc;

/// <summary>Counts the keys that deletions and revocations go through, and reports each slice of them. Driver thread only.</summary>
internal sealed class WorkMeter
{
    /// <summary>About a millisecond.</summary>
    private const int SliceKeys = 1024;

    private int _keys;

    public Action? OnSlice { get; set; }

    public void CountKey()
    {
        if (++_keys == SliceKeys)
        {
            _keys = 0;
            OnSlice?.Invoke();
        }
    }
}
