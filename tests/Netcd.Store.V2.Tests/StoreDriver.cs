using System.Buffers;
using System.Text;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Json;
using Netcd.Store.V2.Watching;

namespace Netcd.Store.V2.Tests;

/// <summary>Drives a store with string arguments, like a v2 client, and returns the JSON responses that the client would see.</summary>
internal sealed class StoreDriver
{
    /// <summary>2026-11-20T18:00:00Z.</summary>
    public const long StartNs = 1_795_197_600L * 1_000_000_000;

    public const long Second = 1_000_000_000;

    public V2Store Store { get; private set; } = new();

    /// <summary>The current time, set by the test.</summary>
    public long NowNs { get; set; } = StartNs;

    public static KeyPath Key(string key) => KeySpaces.Client.Append(Encoding.UTF8.GetBytes(key));

    public static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    public string Set(string key, string value) => Set(key, value, ttlSeconds: null);

    public string Set(string key, string value, long? ttlSeconds) =>
        ToJson(Store.Set(Key(key), directory: false, Bytes(value), After(ttlSeconds), NowNs));

    public string SetDirectory(string key, long? ttlSeconds) =>
        ToJson(Store.Set(Key(key), directory: true, [], After(ttlSeconds), NowNs));

    public string Refresh(string key, long ttlSeconds) =>
        ToJson(Store.Set(Key(key), directory: false, [], Renewed(ttlSeconds), NowNs));

    public string Create(string key, string value) => Create(key, value, ttlSeconds: null);

    public string Create(string key, string value, long? ttlSeconds) =>
        ToJson(Store.Create(Key(key), directory: false, Bytes(value), inOrder: false, After(ttlSeconds), NowNs));

    public string CreateDirectory(string key) => CreateDirectory(key, ttlSeconds: null);

    public string CreateDirectory(string key, long? ttlSeconds) =>
        ToJson(Store.Create(Key(key), directory: true, [], inOrder: false, After(ttlSeconds), NowNs));

    public string CreateInOrder(string key, string value, long? ttlSeconds) =>
        ToJson(Store.Create(Key(key), directory: false, Bytes(value), inOrder: true, After(ttlSeconds), NowNs));

    public string Update(string key, string value) => Update(key, value, ttlSeconds: null);

    public string Update(string key, string value, long? ttlSeconds) =>
        ToJson(Store.Update(Key(key), Bytes(value), After(ttlSeconds), NowNs));

    public string RefreshByUpdate(string key, long ttlSeconds) =>
        ToJson(Store.Update(Key(key), [], Renewed(ttlSeconds), NowNs));

    public string CompareAndSwap(string key, string? prevValue, ulong prevIndex, string value) =>
        ToJson(Store.CompareAndSwap(Key(key), Optional(prevValue), prevIndex, Bytes(value), Expiration.None, NowNs));

    public string RefreshBySwap(string key, string prevValue, long ttlSeconds) =>
        ToJson(Store.CompareAndSwap(Key(key), Bytes(prevValue), prevIndex: 0, [], Renewed(ttlSeconds), NowNs));

    public string CompareAndDelete(string key, string? prevValue, ulong prevIndex) =>
        ToJson(Store.CompareAndDelete(Key(key), Optional(prevValue), prevIndex, NowNs));

    public string Delete(string key) => ToJson(Store.Delete(Key(key), directory: false, recursive: false, NowNs));

    public string DeleteDirectory(string key) => ToJson(Store.Delete(Key(key), directory: true, recursive: false, NowNs));

    public string DeleteRecursively(string key) =>
        ToJson(Store.Delete(Key(key), directory: false, recursive: true, NowNs));

    /// <summary>Applies a SYNC command with the current time.</summary>
    public int Expire() => Store.DeleteExpired(NowNs, NowNs);

    public string Get(string key) => ToJson(Store.Get(Key(key)), recursive: false);

    public string GetRecursively(string key) => ToJson(Store.Get(Key(key)), recursive: true);

    public V2Watcher Watch(string key, bool recursive, bool stream, ulong sinceIndex) =>
        Assert.IsType<V2WatchResult.Watching>(Store.Watch(Key(key), recursive, stream, sinceIndex)).Watcher;

    /// <summary>Saves the store, replaces it with the reloaded copy, and returns the JSON.</summary>
    public string RoundTrip()
    {
        var text = Save(Store);
        Store = V2Store.Load([Bytes(text)]);
        return text;
    }

    public static string Save(V2Store store)
    {
        var output = new ArrayBufferWriter<byte>();
        store.Freeze().WriteTo(output);
        return Encoding.UTF8.GetString(output.WrittenSpan);
    }

    /// <summary>Reads the watcher's queued events. The last item is null if the watch has ended.</summary>
    public static List<string?> Drain(V2Watcher watcher)
    {
        List<string?> events = [];
        while (true)
        {
            using var cancellation = new CancellationTokenSource();
            var next = watcher.NextAsync(cancellation.Token);
            if (!next.IsCompleted)
            {
                cancellation.Cancel();
                Assert.Throws<OperationCanceledException>(() => next.AsTask().GetAwaiter().GetResult());
                return events;
            }

            var received = next.Result;
            events.Add(received is null ? null : Summary(received));
            if (received is null)
            {
                return events;
            }
        }
    }

    public static string Summary(StoreEvent storeEvent) =>
        $"{storeEvent.Index} {Encoding.UTF8.GetString(StoreActionNames.NameOf(storeEvent.Action))} {storeEvent.Node.Key}";

    public static string ToJson(V2WriteResult result)
    {
        var output = new ArrayBufferWriter<byte>();
        switch (result)
        {
            case V2WriteResult.Done done:
                V2ResponseJson.WriteEvent(output, done.Event, offsetNs: 0);
                break;
            case V2WriteResult.Refused refused:
                V2ResponseJson.WriteError(output, refused.Error);
                break;
        }

        return WithoutNewline(output);
    }

    private string ToJson(V2GetResult result, bool recursive)
    {
        var output = new ArrayBufferWriter<byte>();
        switch (result)
        {
            case V2GetResult.Found found:
                V2ResponseJson.WriteGet(output, found.Node, recursive, NowNs, offsetNs: 0);
                break;
            case V2GetResult.NotFound refused:
                V2ResponseJson.WriteError(output, refused.Error);
                break;
        }

        return WithoutNewline(output);
    }

    private static string WithoutNewline(ArrayBufferWriter<byte> output)
    {
        var text = Encoding.UTF8.GetString(output.WrittenSpan);
        Assert.EndsWith("\n", text);
        return text[..^1];
    }

    private static byte[]? Optional(string? text) => text is null ? null : Bytes(text);

    private Expiration After(long? ttlSeconds) =>
        ttlSeconds is { } seconds ? Expiration.At(NowNs + seconds * Second) : Expiration.None;

    private Expiration Renewed(long ttlSeconds) => new(NowNs + ttlSeconds * Second, Refresh: true);
}
