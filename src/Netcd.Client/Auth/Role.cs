namespace Netcd.Client.Auth;

/// <summary>A role. Immutable.</summary>
/// <param name="Name">The name of the role.</param>
/// <param name="Read">The keys that it may read. Each is a full path, or a path prefix followed by <c>*</c>.</param>
/// <param name="Write">The keys that it may write.</param>
public sealed record Role(string Name, IReadOnlyList<string> Read, IReadOnlyList<string> Write);
