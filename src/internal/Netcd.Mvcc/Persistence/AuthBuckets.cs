using System.Buffers.Binary;
using Netcd.Mvcc.Auth;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Mvcc.Persistence;

/// <summary>Stores users and roles in etcd's buckets, and simple tokens in a bucket that etcd ignores.</summary>
internal static class AuthBuckets
{
    private const string Settings = MvccBuckets.Auth;
    private const string Users = MvccBuckets.Users;
    private const string Roles = MvccBuckets.Roles;
    private const string Tokens = MvccBuckets.Tokens;

    public static readonly string[] Names = [Settings, Roles, Users, Tokens];

    private static ReadOnlySpan<byte> EnabledKey => "authEnabled"u8;

    private static ReadOnlySpan<byte> RevisionKey => "authRevision"u8;

    /// <summary>Passes the pairs of a bucket to <paramref name="write"/>, in key order.</summary>
    public static void Write(string bucket, V3AuthState auth, TokenTable tokens, PairVisitor write)
    {
        IEnumerable<(byte[] Key, byte[] Value)> pairs = bucket switch
        {
            Settings when auth.WasEnabled =>
                [(EnabledKey.ToArray(), [auth.IsEnabled ? (byte)1 : (byte)0]), (RevisionKey.ToArray(), Encode(auth.Revision))],
            Settings when auth.IsUsed => [(RevisionKey.ToArray(), Encode(auth.Revision))],
            Users => auth.Users.Values.Select(static user => (AuthName.Encode(user.Name), V3AuthCodec.Encode(user))),
            Roles => auth.Roles.Values.Select(static role => (AuthName.Encode(role.Name), V3AuthCodec.Encode(role))),
            Tokens => tokens.All.Select(static token => (Convert.FromHexString(token.Digest), token.Encode())),
            _ => [],
        };
        foreach (var (key, value) in pairs)
        {
            write(key, value);
        }
    }

    /// <summary>Adds one stored pair to the state. A pair of another bucket is ignored.</summary>
    /// <exception cref="MvccFormatException">The pair is malformed.</exception>
    public static void Load(MvccState state, string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        try
        {
            switch (bucket)
            {
                case Settings when key.SequenceEqual(EnabledKey):
                    // etcd stores this key only once authentication has been on. Enabling first sets WasEnabled, so that a stored
                    // "off" is written back too.
                    var onceEnabled = state.Auth.With(isEnabled: true, state.Auth.Revision);
                    state.Auth = onceEnabled.With(isEnabled: value is [1], state.Auth.Revision);
                    break;
                case Settings when key.SequenceEqual(RevisionKey):
                    state.Auth = BinaryPrimitives.TryReadUInt64BigEndian(value, out var revision)
                        ? state.Auth.LoadedAt(Math.Max(revision, 1))
                        : throw new WireFormatException($"the auth revision has {value.Length} bytes");
                    break;
                case Users when V3AuthCodec.DecodeUser(value) is var user:
                    state.Auth = state.Auth.WithUser(user.Name, user);
                    break;
                case Roles when V3AuthCodec.DecodeRole(value) is var role:
                    state.Auth = state.Auth.WithRole(role.Name, role);
                    break;
                case Tokens:
                    state.Tokens = state.Tokens.Set(TokenRecord.Decode(value));
                    break;
            }
        }
        catch (WireFormatException malformed)
        {
            throw new MvccFormatException($"bucket {bucket} has a malformed value: {malformed.Message}");
        }
    }

    private static byte[] Encode(ulong revision)
    {
        var bytes = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, revision);
        return bytes;
    }
}
