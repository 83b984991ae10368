namespace Netcd.Disk.Backend.Bolt;

/// <summary>An in-memory bucket of a backend: its name and its key-value pairs, sorted bytewise.</summary>
internal sealed record BackendBucket(string Name, IReadOnlyList<(byte[] Key, byte[] Value)> Pairs);
