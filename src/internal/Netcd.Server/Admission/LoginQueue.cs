using System.Security.Cryptography;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Admission;

/// <summary>Checks a password against a bcrypt hash. Slow.</summary>
internal delegate bool PasswordVerifier(ReadOnlySpan<byte> password, string hash);

/// <summary>
/// Verifies passwords, which is slow by design, on a few dedicated threads. Password guessing thus delays other guessers but not
/// legitimate users. Users who log in from a known origin get a priority lane. Each lane serves origins round-robin, so that none can
/// monopolize it. Thread-safe.
/// </summary>
internal sealed class LoginQueue(IMemberThreads threads, int threadsMax, PasswordVerifier verify)
{
    /// <summary>
    /// How many attempts from the known lane may run before one from the other lane. Otherwise a user who guesses passwords from a
    /// known origin could starve new users.
    /// </summary>
    private const int KnownInARowMax = 8;

    private readonly Lock _gate = new();
    // Keyed by password digest, so identical attempts are verified once.
    private readonly Dictionary<string, LoginAttempt> _attempts = new(StringComparer.Ordinal);
    private readonly LoginLane _known = new();
    private readonly LoginLane _others = new();
    private readonly WorkerPool _workers = new(threads, threadsMax);
    private int _knownInARow; // Counts only while the other lane is not empty.

    /// <summary>Queues a verification. Returns null at once if the queue is full.</summary>
    /// <param name="origin">The client's origin, for round-robin scheduling.</param>
    /// <param name="isKnown">Whether this user has logged in from this origin before.</param>
    /// <param name="digest">A digest that is equal only for identical attempts.</param>
    /// <param name="password">The password. It is copied, and the copy is zeroed after verification.</param>
    /// <param name="hash">The bcrypt hash to compare with.</param>
    /// <param name="onMatch">Called if the password matches, even if all waiters have left. Identical attempts share the first.</param>
    /// <param name="cancellationToken">Cancels the wait. An attempt without waiters is not verified.</param>
    public Task<bool>? VerifyAsync(
        ClientKey origin,
        bool isKnown,
        ReadOnlySpan<byte> digest,
        ReadOnlySpan<byte> password,
        string hash,
        Action onMatch,
        CancellationToken cancellationToken)
    {
        var key = Convert.ToHexString(digest);
        LoginAttempt? attempt;
        lock (_gate)
        {
            if (!_attempts.TryGetValue(key, out attempt))
            {
                attempt = new LoginAttempt(key, CopyPinned(password), hash, onMatch) { IsKnown = isKnown };
                if (!TryQueue(isKnown ? _known : _others, origin, attempt))
                {
                    CryptographicOperations.ZeroMemory(attempt.Password);
                    return null;
                }

                _attempts.Add(key, attempt);
            }
            else if (isKnown && !attempt.IsKnown && !attempt.IsTaken)
            {
                attempt.IsKnown = TryQueue(_known, origin, attempt); // Its entry in the other lane stays there until it is dequeued.
            }

            attempt.Waiters++;
        }

        return WaitAsync(attempt, cancellationToken);
    }

    /// <summary>The workers get one turn for each entry, and the lanes decide whose it is.</summary>
    private bool TryQueue(LoginLane lane, ClientKey origin, LoginAttempt attempt)
    {
        if (!lane.TryAdd(origin, attempt))
        {
            return false;
        }

        _workers.Start(VerifyNext, client: null, connection: 0, cost: 1, CancellationToken.None);
        return true;
    }

    private async Task<bool> WaitAsync(LoginAttempt attempt, CancellationToken cancellationToken)
    {
        try
        {
            return await attempt.Result.Task.WaitAsync(cancellationToken);
        }
        finally
        {
            lock (_gate)
            {
                attempt.Waiters--;
            }
        }
    }

    private void VerifyNext()
    {
        if (Take() is { } attempt)
        {
            var verified = Verify(attempt);
            lock (_gate)
            {
                RemoveAndWipe(attempt); // Remove it first, so that a client that retries after this result is verified again.
            }

            attempt.Result.SetFromTask(verified);
        }
    }

    private Task<bool> Verify(LoginAttempt attempt)
    {
        try
        {
            var isMatch = verify(attempt.Password, attempt.Hash);
            if (isMatch)
            {
                attempt.OnMatch();
            }

            return Task.FromResult(isMatch);
        }
        catch (Exception failure) // Passed to the waiters. The thread continues with the next attempt.
        {
            return Task.FromException<bool>(failure);
        }
    }

    /// <summary>Takes the next entry. Returns null if its attempt was taken before, or has no waiters left.</summary>
    private LoginAttempt? Take()
    {
        using var scope = _gate.EnterScope();
        if (TakeFromLanes() is not { IsTaken: false } attempt)
        {
            return null;
        }

        attempt.IsTaken = true;
        if (attempt.Waiters > 0)
        {
            return attempt;
        }

        RemoveAndWipe(attempt);
        return null;
    }

    /// <summary>Copies to pinned memory, since the GC would leave copies behind when it moves an array.</summary>
    private static byte[] CopyPinned(ReadOnlySpan<byte> password)
    {
        password = password[..Math.Min(password.Length, PasswordHash.KeyBytesMax)]; // bcrypt ignores the rest.
        var copy = GC.AllocateUninitializedArray<byte>(password.Length, pinned: true);
        password.CopyTo(copy);
        return copy;
    }

    private LoginAttempt? TakeFromLanes()
    {
        if (_knownInARow < KnownInARowMax && _known.Take() is { } known)
        {
            _knownInARow = _others.IsEmpty ? 0 : _knownInARow + 1;
            return known;
        }

        _knownInARow = 0;
        return _others.Take() ?? _known.Take();
    }

    private void RemoveAndWipe(LoginAttempt attempt)
    {
        _attempts.Remove(attempt.Key);
        CryptographicOperations.ZeroMemory(attempt.Password);
    }
}
