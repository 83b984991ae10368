using System.Text;
using Netcd.Mvcc.Auth;
using Netcd.Server.Admission;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Auth;

/// <summary>Turns authentication on without a client, as <c>user add</c>, <c>user grant-role</c> and <c>auth enable</c> would.</summary>
public static class RootUserSetup
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>Completes when this member enforces authentication. If it already does, root's password stays as it is.</summary>
    /// <remarks>Each step follows from the applied state, so it goes on after a crash, and several members may do it at once.</remarks>
    public static async Task EnsureAsync(
        Member member, V3Options options, ReadOnlyMemory<byte> password, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(member);
        ArgumentNullException.ThrowIfNull(options);
        var hasPassword = false;
        while (!member.V3.Store.Auth.IsEnabled)
        {
            if (await member.Proposals.ConfirmLeadershipAsync(cancellationToken) is not null || !await TakeNextStepAsync())
            {
                await Task.Delay(RetryInterval, member.Clock, cancellationToken);
            }
        }

        async Task<bool> TakeNextStepAsync()
        {
            var auth = member.V3.Store.Auth;
            if (auth.IsEnabled)
            {
                return true;
            }

            await member.Threads.SwitchFor(LongWork.ForPasswordHash, cancellationToken);
            var change = auth.Users.GetValueOrDefault(V3User.Root) switch
            {
                null => WithPassword(EntryKind.UserAdd),
                { NoPassword: false } when !hasPassword => WithPassword(EntryKind.UserChangePassword),
                { IsRoot: false } => new V3AuthChange(EntryKind.UserGrantRole) { User = V3User.Root, Role = V3User.Root },
                _ => new V3AuthChange(EntryKind.AuthEnable),
            };
            var entry = await AuthEntries.EncodeAsync(change, member, cancellationToken);
            var result = await member.Proposals.ProposeRequestAsync(change.Kind, entry, options.RequestBytesMax, cancellationToken);
            var isDone = result is ProposalResult.V3Applied { Result: Mvcc.V3Result.Done };
            hasPassword |= isDone && !change.Password.IsEmpty;
            return isDone;
        }

        V3AuthChange WithPassword(EntryKind kind) => new(kind)
        {
            User = V3User.Root,
            Password = password,
            HashedPassword = Convert.ToBase64String(Encoding.ASCII.GetBytes(PasswordHash.Create(password.Span, options.BcryptCost))),
        };
    }
}
