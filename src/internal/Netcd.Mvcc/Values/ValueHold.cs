namespace Netcd.Mvcc.Values;

/// <summary>Asks that the values which are readable now stay in the file, even if they are compacted. Dispose of it once.</summary>
/// <remarks>The writer of the file may ignore a hold that lasts too long. Reading a removed value then fails.</remarks>
public readonly struct ValueHold : IDisposable
{
    private readonly ValueHolders? _holders;

    internal ValueHold(ValueHolders holders) => _holders = holders;

    public void Dispose() => _holders?.Release();
}
