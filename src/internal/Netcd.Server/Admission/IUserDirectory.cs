namespace Netcd.Server.Admission;

/// <summary>The users of one API, as <see cref="PasswordAuthenticator"/> needs them. A changed user is a new record.</summary>
public interface IUserDirectory
{
    UserRecord? FindUser(ReadOnlySpan<byte> name);

    /// <summary>Like <see cref="FindUser"/>, but not counted in any statistics.</summary>
    UserRecord? PeekUser(ReadOnlySpan<byte> name);
}
