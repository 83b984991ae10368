namespace Netcd.Server.Backup.Archive;

/// <summary>The version of an object's envelope, which says how its content is compressed.</summary>
internal enum ObjectEnvelope
{
    /// <summary>For all that netcd 0.10.0 needs after a rollback.</summary>
    Brotli = 1,

    /// <summary>netcd 0.10.0 refuses it.</summary>
    Zstandard = 2,
}
