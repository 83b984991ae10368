using System.Text;

namespace Netcd.LoadTest.Grpc;

/// <summary>Templates of the v3 calls that the workloads make. Keys look like <c>PREFIX/0012345</c>.</summary>
internal static class V3CallTemplates
{
    public static GrpcCallTemplate Put(string prefix, int valueBytes) => new("/etcdserverpb.KV/Put", PutRequest(prefix, valueBytes));

    /// <summary>A transaction that puts a key if another one does not exist, which is always so.</summary>
    public static GrpcCallTemplate Txn(string prefix, int valueBytes) => new(
        "/etcdserverpb.KV/Txn",
        [
            .. ProtoField.Bytes(field: 1, ProtoField.Bytes(field: 3, Encoding.ASCII.GetBytes($"{prefix}/guard"))),
            .. ProtoField.Bytes(field: 2, ProtoField.Bytes(field: 2, PutRequest(prefix, valueBytes))),
        ]);

    /// <summary>
    /// Kubernetes' update: compare the key's <c>mod_revision</c>, then put the key, or else get it. It compares with "greater than 0",
    /// which holds for every existing key, so the client need not track revisions.
    /// </summary>
    public static GrpcCallTemplate Update(string prefix, int valueBytes) => new(
        "/etcdserverpb.KV/Txn",
        [
            .. ProtoField.Bytes(
                field: 1,
                [
                    .. ProtoField.Number(field: 1, value: 1), // GREATER
                    .. ProtoField.Number(field: 2, value: 2), // MOD
                    .. ProtoField.Bytes(field: 3, Key(prefix)),
                    .. ProtoField.Number(field: 6, value: 0),
                ]),
            .. ProtoField.Bytes(field: 2, ProtoField.Bytes(field: 2, PutRequest(prefix, valueBytes))),
            .. ProtoField.Bytes(field: 3, ProtoField.Bytes(field: 1, ProtoField.Bytes(field: 1, Key(prefix)))),
        ]);

    /// <summary>A login. A <see cref="CallKey"/> placeholder in the password makes each call a different guess.</summary>
    public static GrpcCallTemplate Authenticate(string user, ReadOnlySpan<byte> password) => new(
        "/etcdserverpb.Auth/Authenticate",
        [.. ProtoField.Bytes(field: 1, Encoding.ASCII.GetBytes(user)), .. ProtoField.Bytes(field: 2, password)]);

    /// <param name="prefix">The key prefix.</param>
    /// <param name="isSerializable">Whether the read may be stale, so that the member can serve it locally.</param>
    public static GrpcCallTemplate Get(string prefix, bool isSerializable) =>
        new("/etcdserverpb.KV/Range", [.. ProtoField.Bytes(field: 1, Key(prefix)), .. Serializable(isSerializable)]);

    /// <summary>Reads all keys with a prefix.</summary>
    public static GrpcCallTemplate List(string prefix) => new("/etcdserverpb.KV/Range", Range(prefix));

    /// <summary>Compacts the history before a revision.</summary>
    public static GrpcCallTemplate Compact(long revision) => new("/etcdserverpb.KV/Compact", ProtoField.Number(field: 1, revision));

    public static GrpcCallTemplate Grant(int ttlSeconds) => new(
        "/etcdserverpb.Lease/LeaseGrant",
        [.. ProtoField.Number(field: 1, ttlSeconds), .. ProtoField.Number(field: 2, CallKey.Lease(key: 0))]);

    public static GrpcCallTemplate ListLeases() => new("/etcdserverpb.Lease/LeaseLeases", message: []);

    /// <summary>Opens a lease keep-alive stream. <see cref="RenewLease"/> builds its later messages.</summary>
    public static GrpcCallTemplate KeepAlive() => new("/etcdserverpb.Lease/LeaseKeepAlive", RenewLease(key: 0), isStream: true);

    public static byte[] RenewLease(int key) => ProtoField.Number(field: 1, CallKey.Lease(key));

    /// <summary>Opens a stream that watches a prefix. <see cref="AddWatch"/> builds its later messages.</summary>
    public static GrpcCallTemplate Watch(string prefix) => new("/etcdserverpb.Watch/Watch", AddWatch(prefix), isStream: true);

    public static byte[] AddWatch(string prefix) => ProtoField.Bytes(field: 1, Range(prefix));

    private static byte[] PutRequest(string prefix, int valueBytes) =>
        [.. ProtoField.Bytes(field: 1, Key(prefix)), .. ProtoField.Bytes(field: 2, Enumerable.Repeat((byte)'v', valueBytes).ToArray())];

    private static byte[] Key(string prefix) => [.. Encoding.ASCII.GetBytes(prefix), (byte)'/', .. CallKey.Digits];

    private static byte[] Range(string prefix) =>
    [
        .. ProtoField.Bytes(field: 1, Encoding.ASCII.GetBytes(prefix + "/")),
        .. ProtoField.Bytes(field: 2, Encoding.ASCII.GetBytes(prefix + "0")), // '0' is the character after '/'.
    ];

    private static byte[] Serializable(bool isSerializable) => isSerializable ? ProtoField.Number(field: 7, 1) : [];
}
