using System.Security.Cryptography;
using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Auth;

/// <summary>Encodes changes of users and roles for the log, where a password stands only if an etcd 3.4 member needs it.</summary>
internal static class AuthEntries
{
    /// <summary>Encodes a change whose password, if it sets one, has been hashed.</summary>
    public static async ValueTask<byte[]> EncodeAsync(V3AuthChange change, Member member, CancellationToken cancellationToken)
    {
        var setsPassword = change.Kind is EntryKind.UserAdd or EntryKind.UserChangePassword && !change.Password.IsEmpty;
        return V3AuthCodec.EncodeChange(setsPassword && !await member.V3.SecretReaders.NeedPasswordAsync(cancellationToken)
            ? change with { Password = CreateUnknownPassword() }
            : change);
    }

    /// <summary>etcd 3.4 would hash an empty clear text, and let the user in without a password. So it gets one nobody knows.</summary>
    public static byte[] CreateUnknownPassword() => Encoding.ASCII.GetBytes(RandomNumberGenerator.GetHexString(stringLength: 64));
}
