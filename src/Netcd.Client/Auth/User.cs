namespace Netcd.Client.Auth;

/// <summary>A user. Immutable.</summary>
/// <param name="Name">The user name.</param>
/// <param name="Roles">The names of the user's roles.</param>
public sealed record User(string Name, IReadOnlyList<string> Roles);
