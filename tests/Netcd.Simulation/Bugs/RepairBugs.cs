using Netcd.Disk.Files;
using Netcd.Raft.Messages;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Network;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Bugs;

/// <summary>A mistake in the repair. Its runs damage files.</summary>
internal abstract class RepairBug : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.PromisesOutliveCrashes];
}

/// <summary>A mistake of a member that has lost its log. Its runs aim at the end of the log, which random damage rarely hits.</summary>
internal abstract class AbstentionBug : RepairBug;

/// <summary>Damage in the WAL is taken for a torn write, and cut off.</summary>
internal sealed class DamageAsTornTail : RepairBug
{
    public override byte[] OnDamagedLog(byte[] segment, int offset) => segment[..offset];
}

/// <summary>A restart forgets that the member abstains.</summary>
internal sealed class ForgottenAbstention : AbstentionBug
{
    private const string Note = "/data/member/repair";

    public override void OnBoot(MemoryFileSystem files)
    {
        if (files.FileExists(Note) && !files.IsFull && files.ReadAll(Note).AsSpan().IndexOf("FetchLog"u8) >= 0)
        {
            files.DeleteFile(Note);
        }
    }
}

/// <summary>A member that has lost its log does not learn the others' terms, and so goes back to one that it has left.</summary>
internal sealed class UnpolledTerm : AbstentionBug
{
    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message) =>
        [message.Type == MessageType.PreVoteResponse && at.Process.Driver?.Node.Term == 0 ? message with { Term = 1 } : message];
}

/// <summary>A member that has lost its log votes before it has caught up.</summary>
internal sealed class VoteWithoutLog : AbstentionBug
{
    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message) =>
        from.Process.Driver?.Node.Abstains != true ? [message] : message.Type switch
        {
            MessageType.VoteResponse => [message with { Reject = false }],
            MessageType.PreVoteResponse => [message with { Reject = false, Term = message.Term + 1 }],
            _ => [message],
        };
}

/// <summary>A repaired leaf is written one page too far.</summary>
internal sealed class WrongPage : RepairBug
{
    private const int PageBytes = 4096;

    private bool _isMending;

    public override IReadOnlyList<Rule> DetectedBy => [Rule.RepairsMend];

    /// <summary>The write before it keeps the old page.</summary>
    public override void OnWrite(IFile file, long offset, ReadOnlySpan<byte> data)
    {
        file.Write(_isMending && file.Path.EndsWith("/db", StringComparison.Ordinal) ? offset + PageBytes : offset, data);
        _isMending = file.Path.Contains(".damaged", StringComparison.Ordinal);
    }
}
