namespace Netcd.Mvcc.Values;

/// <summary>Asks that the values which are readable now stay in the file, even if they are compacted. Dispose of it once.</summary>
/// <remarks>The writer of the file may ignore a pin that lasts too long, unless it is firm. Reading a removed value then fails.</remarks>
public readonly struct ValuePin : IDisposable
{
    private readonly ValuePins? _pins;
    private readonly bool _isFirm;

    internal ValuePin(ValuePins pins, bool isFirm)
    {
        _pins = pins;
        _isFirm = isFirm;
    }

    /// <summary>Whether a compaction or a new file waits for this hold.</summary>
    public bool IsAwaited => _pins is { AreAwaited: true };

    /// <summary>Returns a firm pin in place of this one. Its owner must loosen it if a slow peer could fill the disk or stall.</summary>
    public ValuePin Tighten() => WithFirmness(isFirm: true);

    /// <summary>Returns an ordinary hold in place of this one.</summary>
    public ValuePin Loosen() => WithFirmness(isFirm: false);

    public void Dispose() => Loosen()._pins?.Release();

    internal bool IsAmong(ValuePins pins) => _pins == pins;

    private ValuePin WithFirmness(bool isFirm)
    {
        if (_pins is null || isFirm == _isFirm)
        {
            return this;
        }

        _pins.AddFirm(isFirm ? 1 : -1);
        return new ValuePin(_pins, isFirm);
    }
}
