using System.Net;
using Netcd.Client;
using Netcd.Ctl.Tools.Findings;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Checks whether the command's user may read a key.</summary>
/// <remarks>
/// A member returns the same error for a wrong password and for missing permissions. Only a key that the user may read distinguishes
/// the two, so the operator can specify one.
/// </remarks>
internal static class LoginCheck
{
    private const string RootKey = "/";

    /// <param name="options">The client options, including the user if there is one.</param>
    /// <param name="url">The member to query.</param>
    /// <param name="key">A key that the user should be able to read; null if none was specified.</param>
    public static async Task<IEnumerable<Finding>> CheckAsync(NetcdClientOptions options, Uri url, string? key)
    {
        if (options.UserName is null && key is null)
        {
            return [];
        }

        try
        {
            using var client = new NetcdClient(options with { Endpoints = [url] });
            await client.Keys.GetAsync(key ?? RootKey);
        }
        catch (NetcdException refused) when (refused.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
        {
            return [Explain(options.UserName, key)];
        }
        catch (NetcdException missing) when (missing.ErrorCode is NetcdErrorCode.KeyNotFound or NetcdErrorCode.NotADirectory)
        {
            // Only a user who may read the key gets this error.
        }
        catch (NetcdException)
        {
            return []; // The member probe reports other problems.
        }

        return key is null ? [] : [new(FindingLevel.Good, $"{(options.UserName is { } user ? $"User {user}" : "A guest")} may read {key}")];
    }

    private static Finding Explain(string? user, string? key) => (user, key) switch
    {
        (null, _) => new(
            FindingLevel.Fault, $"A guest may not read {key}", "Give a user and a password: netcdctl --username NAME"),

        // Root may read everything.
        ("root", _) => new(
            FindingLevel.Fault, "The password of user root is wrong",
            "Give the right one; any other user who has the role root can change it."),
        (_, null) => new(
            FindingLevel.Warning,
            $"User {user} is refused: the name or the password is wrong, or its roles may not read {RootKey}",
            $"Name a key that it may read: netcdctl --username {user} doctor KEY. If that is refused, too, the password is wrong."),
        _ => new(
            FindingLevel.Fault,
            $"User {user} is refused: the name or the password is wrong, or none of its roles may read {key}",
            $"See what it may do with netcdctl --username root user get {user}. If that has the key, reset the password with user "
                + $"passwd {user}."),
    };
}
