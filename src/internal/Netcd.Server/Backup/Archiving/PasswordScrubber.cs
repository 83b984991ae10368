using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Server.Admission;
using Netcd.Wire;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Replaces the clear text of a password in an entry, which etcd 3.4 needs, with its hash.</summary>
internal static class PasswordScrubber
{
    public static Entry Scrub(Entry entry)
    {
        if (entry.Type != EntryType.Normal
            || EntryEnvelope.Decode(entry.Data) is not { Kind: EntryKind.UserAdd or EntryKind.UserChangePassword } envelope)
        {
            return entry;
        }

        if (V3CommandCodec.Decode(envelope) is not V3Command.AuthChange { Change: var change } command)
        {
            return entry with { Data = default }; // It is malformed, and had no effect.
        }

        var hash = change.HashedPassword.Length > 0 || change.Password.IsEmpty
            ? change.HashedPassword
            : Convert.ToBase64String(Encoding.Latin1.GetBytes(PasswordHash.CreateDeterministic(change.Password.Span, $"{Guid.NewGuid()}")));
        var body = V3AuthCodec.EncodeChange(change with { Password = default, HashedPassword = hash });
        return entry with
        {
            Data = change.IsFromNetcd
                ? V3CommandCodec.Encode(command.RequestId, envelope.Kind, body, command.Caller, command.Rules)
                : EntryEnvelope.Encode(envelope.Kind, body, envelope.Header),
        };
    }
}
