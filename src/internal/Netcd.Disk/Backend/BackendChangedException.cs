namespace Netcd.Disk.Backend;

/// <summary>A running member has changed its <c>db</c> in a way that spoils a read. A new attempt may succeed.</summary>
public sealed class BackendChangedException(string path, string reason)
    : IOException($"{path} cannot be read while its member runs: {reason}. Try again, or use \"netcdctl snapshot save\".");
