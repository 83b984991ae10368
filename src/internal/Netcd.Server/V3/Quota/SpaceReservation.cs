namespace Netcd.Server.V3.Quota;

/// <summary>Holds a part of the quota for a write in flight. Dispose of it once, when the write has been applied or has failed.</summary>
public readonly struct SpaceReservation(StorageQuota? quota, long bytes) : IDisposable
{
    public void Dispose() => quota?.Release(bytes);
}
