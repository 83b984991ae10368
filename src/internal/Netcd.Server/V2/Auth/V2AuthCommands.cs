using System.Text;
using Netcd.Server.Admission;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Store.V2;

namespace Netcd.Server.V2.Auth;

/// <summary>Writes users and roles through the Raft log, with etcd-compatible commands. Not thread-safe.</summary>
/// <remarks>All methods throw <see cref="V2AuthNotReplicatedException"/> if the cluster does not respond in time.</remarks>
internal sealed class V2AuthCommands(Proposer proposals, V2AuthRecords records)
{
    /// <summary>Nothing here knows whether the client of a change still waits, so a lost change is not proposed again.</summary>
    private static readonly Requester UnknownClient = new() { Left = new CancellationToken(canceled: true) };

    private bool _hasDirectories;

    /// <summary>Waits until this member has applied all acknowledged writes, so that its next local reads are linearizable.</summary>
    public async Task CatchUpAsync()
    {
        if (await proposals.ConfirmLeadershipAsync(CancellationToken.None) is { } failed)
        {
            throw new V2AuthNotReplicatedException(failed);
        }
    }

    /// <summary>Returns false if the name already exists.</summary>
    public async Task<bool> CreateAsync(KeyPath directory, string name, byte[] value)
    {
        await EnsureDirectoriesAsync();
        return V2AuthKeys.TryGetPath(directory, Encoding.UTF8.GetBytes(name), out var path)
            && await TryProposeAsync(Put(path, value, mustExist: false));
    }

    /// <summary>Compare-and-swap. Returns false if the stored value no longer has this version.</summary>
    public async Task<bool> ReplaceAsync(KeyPath directory, string name, ulong version, byte[] value)
    {
        await EnsureDirectoriesAsync();
        return version > 0
            && V2AuthKeys.TryGetPath(directory, Encoding.UTF8.GetBytes(name), out var path)
            && await TryProposeAsync(Put(path, value, mustExist: true) with { PrevIndex = version });
    }

    /// <summary>Returns false if the name does not exist.</summary>
    public async Task<bool> DeleteAsync(KeyPath directory, byte[] name)
    {
        await EnsureDirectoriesAsync();
        return V2AuthKeys.TryGetPath(directory, name, out var path)
            && await TryProposeAsync(new V2Command { Method = V2Method.Delete, Path = path, PrevExist = true });
    }

    public async Task SetEnabledAsync(bool isEnabled)
    {
        await EnsureDirectoriesAsync();
        await TryProposeAsync(Put(V2AuthKeys.Enabled, isEnabled ? "true"u8 : "false"u8, mustExist: true));
    }

    private static V2Command Put(KeyPath path, ReadOnlySpan<byte> value, bool mustExist) =>
        new() { Method = V2Method.Put, Path = path, Value = value.ToArray(), PrevExist = mustExist };

    /// <summary>
    /// Creates the auth directories and the enabled key. All four writes may be rejected, since the first change ever creates them.
    /// </summary>
    private async Task EnsureDirectoriesAsync()
    {
        if (_hasDirectories && records.HasDirectories) // They are dropped if rollback is unblocked and blocked again.
        {
            return;
        }

        foreach (var path in new[] { KeySpaces.Auth, V2AuthKeys.Users, V2AuthKeys.Roles })
        {
            await TryProposeAsync(
                new V2Command { Method = V2Method.Put, Path = path, Directory = true, PrevExist = false });
        }

        await TryProposeAsync(Put(V2AuthKeys.Enabled, "false"u8, mustExist: false));
        _hasDirectories = true;
    }

    /// <summary>Proposes a command. Returns false if the store rejected it.</summary>
    private async Task<bool> TryProposeAsync(V2Command command) =>
        await proposals.ProposeAsync(command, UnknownClient, completeInline: false, CancellationToken.None) switch
        {
            ProposalResult.V2Applied applied => applied.Result is V2WriteResult.Done,
            ProposalResult.Failed failed => throw new V2AuthNotReplicatedException(failed),
            _ => true,
        };
}
