namespace Netcd.Ctl.Output.Progress;

/// <summary>What a <see cref="ProgressMeter"/> counts.</summary>
internal enum ProgressUnit
{
    Bytes,
    Keys,
    Revisions,
    Writes,
}
