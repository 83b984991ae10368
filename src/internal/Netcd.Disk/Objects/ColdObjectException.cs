namespace Netcd.Disk.Objects;

/// <summary>The store works, but has moved an object to an archive tier, where it cannot be read.</summary>
public sealed class ColdObjectException(string message, Exception? cause) : IOException(message, cause);
