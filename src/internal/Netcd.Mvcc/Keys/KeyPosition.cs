namespace Netcd.Mvcc.Keys;

/// <summary>A key's position in the index, or its insertion point. Valid until the next insert or removal.</summary>
internal readonly record struct KeyPosition(int Branch, int Leaf, int Slot, bool IsFound);
