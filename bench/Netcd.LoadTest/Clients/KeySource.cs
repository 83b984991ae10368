namespace Netcd.LoadTest.Clients;

/// <summary>Supplies key numbers: an endless random sequence, or each key once. Thread-safe.</summary>
internal sealed class KeySource
{
    private readonly int _keyCount;
    private readonly bool _once;
    private int _issuedCount;

    private KeySource(int keyCount, bool once)
    {
        _keyCount = keyCount;
        _once = once;
    }

    public static KeySource Random(int keyCount) => new(keyCount, once: false);

    public static KeySource EachOnce(int keyCount) => new(keyCount, once: true);

    /// <summary>Gets the next key. Returns false when none is left.</summary>
    public bool TryNext(out int key)
    {
        key = _once ? Interlocked.Increment(ref _issuedCount) - 1 : System.Random.Shared.Next(_keyCount);
        return key < _keyCount;
    }
}
