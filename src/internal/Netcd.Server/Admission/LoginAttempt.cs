namespace Netcd.Server.Admission;

/// <summary>A password that is queued for verification.</summary>
internal sealed class LoginAttempt(string key, byte[] password, string hash, Action onMatch)
{
    public string Key { get; } = key;

    public byte[] Password { get; } = password;

    public string Hash { get; } = hash;

    public Action OnMatch { get; } = onMatch;

    public TaskCompletionSource<bool> Result { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The number of requests waiting for the result. An attempt without waiters is not verified.</summary>
    public int Waiters { get; set; }

    /// <summary>Whether it is queued in the lane for known origins.</summary>
    public bool IsKnown { get; set; }

    /// <summary>Whether it has been dequeued. Any entry for it in the other lane is then ignored.</summary>
    public bool IsTaken { get; set; }
}
