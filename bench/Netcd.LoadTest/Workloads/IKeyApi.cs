using Netcd.LoadTest.Clients;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Workloads;

/// <summary>Abstracts the v2 and v3 APIs for workloads that run the same way on both.</summary>
internal interface IKeyApi
{
    /// <summary>The number of clients that fill a store.</summary>
    const int Clients = 64;

    /// <summary>The API's name for a write.</summary>
    string PutName { get; }

    /// <summary>The API's name for a multi-key read.</summary>
    string ListName { get; }

    /// <summary>Returns the variant of a target that enables this API and is prepared with its keys.</summary>
    BenchTarget Resolve(BenchTarget target);

    void WaitUntilWritable(BenchServer server);

    /// <summary>Writes each key once.</summary>
    ClosedLoopResult Fill(BenchServer server, string prefix, int keyCount);

    FixedRateWriter StartFixedRatePuts(BenchServer server);

    /// <summary>Reads all keys with a prefix repeatedly, from one client.</summary>
    ClosedLoopResult ListAll(BenchServer server, string prefix, TimeSpan duration);

    /// <summary>Waits until a member has a key.</summary>
    /// <param name="server">The member.</param>
    /// <param name="prefix">The key's prefix.</param>
    /// <param name="key">The key's number.</param>
    /// <param name="localRead">Whether a serializable (local) read is enough, if the API distinguishes.</param>
    void WaitForKey(BenchServer server, string prefix, int key, bool localRead);
}
