namespace Netcd.Server.Quotas;

/// <summary>What a write may add to one prefix.</summary>
/// <param name="Account">The prefix.</param>
/// <param name="Bytes">The most that its size grows.</param>
/// <param name="Keys">The most keys that it creates.</param>
/// <param name="Steps">Its allowance as an <see cref="OverQuotaWrite"/>; 0 if it is none.</param>
internal readonly record struct PrefixCharge(PrefixAccount Account, long Bytes, long Keys, int Steps);
