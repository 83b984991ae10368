namespace Netcd.Server.Entries;

/// <summary>The method of a v2 command. The wire names are those of etcd's Request.Method.</summary>
public enum V2Method
{
    /// <summary>An unknown method. Applying it has no effect.</summary>
    Unknown,

    /// <summary><c>PUT</c>: set, create, update or compare-and-swap.</summary>
    Put,

    /// <summary><c>POST</c>: create an in-order child.</summary>
    Post,

    /// <summary><c>DELETE</c>: delete or compare-and-delete.</summary>
    Delete,

    /// <summary><c>QGET</c>: a read that goes through the log.</summary>
    QuorumGet,

    /// <summary><c>SYNC</c>: the leader's clock, up to which keys expire.</summary>
    Sync,
}
