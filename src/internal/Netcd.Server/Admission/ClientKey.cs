namespace Netcd.Server.Admission;

/// <summary>What makes requests those of one client: their user, else the name in their certificate, else their address.</summary>
/// <param name="User">The verified user, or null.</param>
/// <param name="Certificate">Null if there is a user.</param>
/// <param name="Address">The default if there is a user or a certificate.</param>
internal readonly record struct ClientKey(string? User, string? Certificate, LoginOrigin Address);
