namespace Netcd.Server.Compatibility.Applying;

/// <summary>A login at an etcd member, whose token the client may bring here.</summary>
/// <param name="User">The user's name.</param>
/// <param name="TokenPrefix">The token without its number.</param>
/// <param name="PasswordHash">The user's hash at the login.</param>
/// <param name="AppliedAt">When this member applied it, as a timestamp. The entry has no time.</param>
public readonly record struct EtcdLogin(string User, string TokenPrefix, string PasswordHash, long AppliedAt)
{
    /// <summary>Leaves out the secrets.</summary>
    public override string ToString() => User;
}

/// <summary>The newest logins at etcd members that the API has not taken yet. Thread-safe.</summary>
public sealed class EtcdLogins
{
    private const int CountMax = 10_000;

    private readonly Queue<EtcdLogin> _logins = new();

    public EtcdLogin[] TakeAll()
    {
        lock (_logins)
        {
            EtcdLogin[] all = [.. _logins];
            _logins.Clear();
            return all;
        }
    }

    internal void Add(EtcdLogin login)
    {
        lock (_logins)
        {
            if (_logins.Count == CountMax)
            {
                _logins.Dequeue();
            }

            _logins.Enqueue(login);
        }
    }
}
