namespace Netcd.Transport.Inquiry;

/// <summary>The state of an etcd's v3 store. Immutable.</summary>
/// <param name="Revision">The current revision; 1 if nothing was written.</param>
public sealed record RemoteV3State(long Revision)
{
    public bool WasWritten => Revision > 1;
}
