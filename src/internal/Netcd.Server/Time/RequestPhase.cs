namespace Netcd.Server.Time;

/// <summary>What a request spends its time on.</summary>
public enum RequestPhase
{
    /// <summary>Waiting for its turn or a thread, or behind other entries. It gets all time that no other phase has.</summary>
    Queue,

    /// <summary>Waiting for a leader, for the commit or for a read index.</summary>
    Quorum,

    /// <summary>Waiting for this member's WAL or <c>db</c>.</summary>
    Disk,

    /// <summary>Applying its entry, or reading the store.</summary>
    Apply,

    /// <summary>Encoding the response, and waiting for the client to read it.</summary>
    Response,
}
