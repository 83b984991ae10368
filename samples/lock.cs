#:package Netcd.Client@*

// Two workers update one account. The lock admits one at a time. The fencing token protects the account from a worker that was paused
// for so long that it lost the lock.

using Netcd.Client;
using Netcd.Client.Locks;

using var client = new NetcdClient(new Uri(args is [var url, ..] ? url : "http://127.0.0.1:2379"));
var account = new Account();

await Task.WhenAll(WorkAsync("first"), WorkAsync("second"));
Console.WriteLine($"The balance is {account.Balance}.");

async Task WorkAsync(string name)
{
    await using var held = await new DistributedLock(client, "/samples/lock", new LockOptions { Holder = name }).AcquireAsync();
    var balance = account.Balance;
    await Task.Delay(100, held.Lost); // Simulated work, canceled if the lock is lost.
    account.Change(balance + 50, held.FencingToken);
}

sealed class Account
{
    private ulong _greatestToken;

    public int Balance { get; private set; } = 100;

    public void Change(int balance, ulong token)
    {
        if (token < _greatestToken)
        {
            throw new InvalidOperationException("Somebody else has had the lock since.");
        }

        (Balance, _greatestToken) = (balance, token);
    }
}
