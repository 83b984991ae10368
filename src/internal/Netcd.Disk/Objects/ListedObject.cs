namespace Netcd.Disk.Objects;

/// <summary>An object in a listing.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Bytes">Its size; 0 if the store does not report it.</param>
public readonly record struct ListedObject(string Name, long Bytes);
