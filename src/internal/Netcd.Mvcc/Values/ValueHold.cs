namespace Netcd.Mvcc.Values;

/// <summary>Asks that the values which are readable now stay in the file, even if they are compacted. Dispose of it once.</summary>
/// <remarks>The writer of the file may ignore a hold that lasts too long, unless it is firm. Reading a removed value then fails.</remarks>
public readonly struct ValueHold : IDisposable
{
    private readonly ValueHolders? _holders;
    private readonly bool _isFirm;

    internal ValueHold(ValueHolders holders, bool isFirm)
    {
        _holders = holders;
        _isFirm = isFirm;
    }

    /// <summary>Whether a compaction or a new file waits for this hold.</summary>
    public bool IsAwaited => _holders is { AreAwaited: true };

    /// <summary>Returns a firm hold in place of this one. Its owner must loosen it if a slow peer could fill the disk or stall.</summary>
    public ValueHold Tighten() => WithFirmness(isFirm: true);

    /// <summary>Returns an ordinary hold in place of this one.</summary>
    public ValueHold Loosen() => WithFirmness(isFirm: false);

    public void Dispose() => Loosen()._holders?.Release();

    private ValueHold WithFirmness(bool isFirm)
    {
        if (_holders is null || isFirm == _isFirm)
        {
            return this;
        }

        _holders.AddFirm(isFirm ? 1 : -1);
        return new ValueHold(_holders, isFirm);
    }
}
