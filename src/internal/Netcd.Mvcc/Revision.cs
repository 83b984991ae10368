namespace Netcd.Mvcc;

/// <summary>The position of one change in the history of all keys.</summary>
/// <param name="Main">The revision that clients see. All changes of one request share it.</param>
/// <param name="Sub">The index of the change within its request, from 0.</param>
public readonly record struct Revision(long Main, long Sub);
