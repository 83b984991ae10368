namespace Netcd.Disk.Segments;

/// <summary>What follows the last valid record of the newest segment.</summary>
internal enum TailVerdict
{
    /// <summary>Nothing, or preallocated zeros.</summary>
    Clean,

    /// <summary>A write that was interrupted by a crash and never acknowledged.</summary>
    Torn,

    /// <summary>Corrupt data that may have been acknowledged.</summary>
    Damaged,
}
